import type { SnapshotBuilder } from '../../../../test/support/a-cluster';
import {
  ABORT,
  BAD,
  INSTALLED,
  stranded,
  TIMED_OUT,
  wanting,
  withSpare,
} from '../../../../test/support/a-given-up-upgrade';
import { ago, LATE, stepsOf, word } from '../../../../test/support/a-running-control-plane';

const RESTORE = {
  ...word,
  backupId: 'b0',
  clusterId: 'cluster',
  takenAt: ago(600_000),
  formerNodes: [],
  checkedAt: LATE,
};
const restoring = (given: SnapshotBuilder): SnapshotBuilder =>
  given.with({
    restore: RESTORE,
    backup: { failures: 0, askedAt: LATE, newest: { id: 'b1', takenAt: LATE } },
  });
const wiping = (given: SnapshotBuilder): SnapshotBuilder =>
  restoring(given).with({ restore: { ...RESTORE, begunAt: LATE }, bootstrappedAt: undefined });
const awaitingReboot = (replicas: number): SnapshotBuilder =>
  wanting(replicas).with({ upgradeHold: ABORT }).marked('a', { installerRun: INSTALLED });

describe('a restore whose only machine is unfit', () => {
  test('first rolls back its release, or the image that awaits its reboot', () => {
    expect(stepsOf(restoring(stranded(1).marked('a', { upgrade: TIMED_OUT })))).toEqual(['RollBackTalos a']);
    expect(stepsOf(restoring(awaitingReboot(1)))).toEqual(['RollBackTalos a']);
  });

  test('otherwise waits for a new machine', () => {
    expect(stepsOf(restoring(stranded(1)))).toEqual(['CreateRequests control-planes']);
    expect(stepsOf(restoring(withSpare(stranded(1))))).toEqual(['BeginRestore demo']);
  });

  test('does not wait if etcd is down anyway', () => {
    expect(stepsOf(restoring(stranded(1).seen('a', { etcd: undefined })))).toEqual(['BeginRestore demo']);
  });

  test.each<[string, SnapshotBuilder]>([
    ['no earlier release can take over', stranded(1).with({ workingRelease: undefined })],
    ['the machine is protected', stranded(1).marked('a', { kept: word })],
    [
      'the end of its installer is unknown',
      awaitingReboot(1).marked('a', { installerRun: { ...INSTALLED, state: 'started' } }),
    ],
  ])('fails before the wipe if %s', (_, given) => {
    expect(stepsOf(restoring(given))).toEqual(['FailRestore demo']);
  });
});

test('the wipe removes an unfit machine, and reuses the others', () => {
  const expected = ['RequestDeprovision a', 'ResetMachine b', 'ResetMachine c'];
  const stepsOfWipe = (given: SnapshotBuilder): string[] =>
    stepsOf(wiping(given)).filter((one) => !one.startsWith('CreateRequests'));
  expect(stepsOfWipe(stranded(3))).toEqual(expected);
  expect(stepsOfWipe(withSpare(stranded(3)))).toEqual(expected);
  expect(stepsOfWipe(awaitingReboot(3))).toEqual(expected);
  expect(stepsOfWipe(wanting(3).seen('a', { talosVersion: BAD }))).toContain('ResetMachine a');
});
