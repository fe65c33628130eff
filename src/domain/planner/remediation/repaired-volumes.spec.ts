/** A repair keeps the disks of a machine with claimed local volumes, or leaves the machine to a person. */
import { T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { down, FORCED, pool, stepsOf, stored, stuckOf } from '../../../../test/support/a-pool';
import { ago, LATE, living } from '../../../../test/support/a-running-control-plane';
import { MINUTE_MS } from '../../shared/units';
import type { MachineRequestView, MachineView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';

const LEFT_AT = ago(20 * MINUTE_MS);
const KEPT = { removal: { leftAt: LEFT_AT, volumesKeptAt: LEFT_AT } };
const NO_DISKS = { keepsNoDisks: true } as const;
const ANSWERS = { contact: 'configured', stage: 'running' } as const;

describe('a member of a self-hosted control plane that has left etcd', () => {
  const left = (
    machine: Partial<MachineView>,
    request: Partial<MachineRequestView> = {},
    voters = 3,
  ): SnapshotBuilder =>
    living(voters)
      .with({ managed: false })
      .machine('x', 'down', {
        history: { healthyAt: T0, unhealthySince: LEFT_AT },
        configAppliedAt: T0,
        ...machine,
      })
      .leaving('x', { neverClaimed: false, deprovisionRequestedAt: LEFT_AT, ...request });
  const repaired = (more: object = {}): SnapshotBuilder =>
    left({}).remediated({ hostname: 'x', requestId: 'request-x', endedAt: LATE, ...more });
  const stepsFor = (given: SnapshotBuilder): unknown[] =>
    planCluster(given.build()).steps.map((one) =>
      one.type === 'OpenGate' ? `OpenGate ${one.reason}` : one.type,
    );

  test.each<[string, SnapshotBuilder, object | undefined]>([
    ['an automatic repair', repaired(), { viaMachineId: 'a' }],
    ['its failure as a successor', left({ removal: { failedAt: LEFT_AT } }), { viaMachineId: 'a' }],
    ['a requested replacement', repaired({ isRequested: true }), undefined],
    ['a scale-down', left({}), undefined],
    ['the repair of a managed control plane', repaired().with({ managed: true }), undefined],
  ])('after %s has its volumes listed through %j', (_, given, expected) => {
    const listings = planCluster(given.build()).steps.flatMap((one) =>
      one.type === 'RecordLeft' ? [one.listsVolumes] : [],
    );
    expect(listings).toEqual([expected]);
  });

  test.each<[string, SnapshotBuilder, string[]]>([
    ['is unreachable', left(KEPT), ['OpenGate DisksKept']],
    ['could be reset', left(KEPT).seen('x', ANSWERS), ['OpenGate DisksKept']],
    ['is gone', left({ ...KEPT, gone: true }), ['OpenGate DisksKept']],
    ['could be reset, beside one voter', left(KEPT, {}, 1).seen('x', ANSWERS), []],
    ['could be power-cycled, beside one voter', left({ ...KEPT, power: { askedAt: LATE } }, {}, 1), []],
    ['is unreachable at a provider that keeps no disks', left(KEPT, NO_DISKS), []],
    ['runs at such a provider', left(KEPT, NO_DISKS).seen('x', ANSWERS), ['ShutDownMachine']],
    ['is forced there', left({ ...KEPT, ...FORCED }, NO_DISKS).seen('x', ANSWERS), ['ResetMachine']],
  ])('with claims that %s leads to the expected step', (_, given, expected) => {
    expect(stepsFor(given)).toEqual(expected);
  });

  test('is stuck once it is set aside, and can be forced', () => {
    const setAside = [{ requestId: 'request-x', hostname: 'x', since: LEFT_AT, hasVolumes: true } as const];
    expect(planCluster({ ...living(3).build(), setAside }).stuck).toMatchObject([
      { name: 'x', waitsFor: 'DataDisk', forceable: true, command: expect.stringContaining('force-delete') },
    ]);
  });
});

describe('a repaired worker at a provider that keeps no disks', () => {
  const repaired = (holders = ['x']): SnapshotBuilder =>
    pool(2, { turnover: { claims: { holders, triedAt: LATE.getTime() } } }, false).leaving('x', {
      ...stored('Waiting', { reason: 'Repair' }),
      ...NO_DISKS,
    });

  test('is stranded if it is down', () => {
    expect(planCluster(down(repaired(), 'x').build()).steps).toMatchObject([
      { type: 'RecordDeparture', transition: { to: { state: 'Stranded' } } },
    ]);
  });

  test('waits for a person if its Node is Ready', () => {
    expect([stepsOf(repaired()), stuckOf(repaired())]).toEqual([[], ['x DataDisk true']]);
  });

  test.each([
    ['has no claim', repaired([])],
    ['is forced', repaired().marked('x', FORCED)],
    [
      'is replaced on request',
      repaired().remediated({ hostname: 'x', requestId: 'request-x', endedAt: LATE, isRequested: true }),
    ],
  ])('is destroyed if it is down and %s', (_, given) => {
    expect(stepsOf(down(given, 'x'))).toEqual(['OpenGate x']);
  });
});
