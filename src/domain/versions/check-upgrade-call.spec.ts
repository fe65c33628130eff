import { refuseIllegalUpgrade, refuseIllegalRollback } from './check-upgrade-call';

test.each([
  // Columns: observed version, target version, result when managed, result on a tenant's own machines.
  ['1.12.11', '1.13.9', 'sent', 'sent'],
  ['1.13.9', '1.13.9', 'sent', 'sent'],
  ['1.13.9-rc.1', '1.13.9', 'sent', 'sent'],
  ['1.13.9', '1.13.8', 'DOWNGRADE_REFUSED', 'sent'],
  ['1.14.0', '1.13.9', 'DOWNGRADE_REFUSED', 'sent'],
  ['1.13.9', '1.13.9-rc.1', 'DOWNGRADE_REFUSED', 'sent'],
  [undefined, '1.13.9', 'VERSION_OBSERVED_UNKNOWN', 'VERSION_OBSERVED_UNKNOWN'],
  ['dirty', '1.13.9', 'VERSION_OBSERVED_UNKNOWN', 'VERSION_OBSERVED_UNKNOWN'],
])('an upgrade call from %s to %s gives %s if managed and %s otherwise', (observed, target, managed, own) => {
  const said = (isManaged: boolean): string => {
    try {
      refuseIllegalUpgrade({ observed, target, managed: isManaged });
      return 'sent';
    } catch (error) {
      return (error as { code: string }).code;
    }
  };
  expect([said(true), said(false)]).toEqual([managed, own]);
});

describe('a rollback', () => {
  const RUNNING = { bootId: 'boot', talosVersion: '1.13.10' };
  const FAILED = { target: '1.13.10', from: '1.13.9', failure: 'UpgradeTimedOut' };
  const NONE = { upgrade: undefined, installerRun: undefined, talosRollback: undefined };

  test.each([
    ['a failure of the running release', { upgrade: FAILED }],
    ['an image that was installed in this boot', { installerRun: { bootId: 'boot', state: 'finished' } }],
  ])('is allowed after %s', (_, records) => {
    expect(() => refuseIllegalRollback(RUNNING, 'boot', { ...NONE, ...records })).not.toThrow();
  });

  test.each([
    ['no record', {}],
    ['an upgrade that has not failed', { upgrade: { ...FAILED, failure: undefined } }],
    ['a failure of another release', { upgrade: { ...FAILED, target: '1.13.11' } }],
    ['an unknown other slot', { upgrade: { ...FAILED, from: undefined } }],
    ['an installer without an end', { upgrade: FAILED, installerRun: { bootId: 'boot', state: 'started' } }],
    ['a call in this boot', { upgrade: FAILED, talosRollback: { bootId: 'boot' } }],
  ])('is refused with %s', (_, records) => {
    expect(() => refuseIllegalRollback(RUNNING, 'boot', { ...NONE, ...records })).toThrow(
      expect.objectContaining({ code: 'DOWNGRADE_REFUSED' }),
    );
  });

  test('is refused after a reboot, because Talos may have reverted by itself', () => {
    expect(() => refuseIllegalRollback(RUNNING, 'earlier', { ...NONE, upgrade: FAILED })).toThrow(
      expect.objectContaining({ code: 'MACHINE_REBOOTED' }),
    );
  });
});
