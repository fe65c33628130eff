import { aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import type { MachineView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';

const stepsOf = (given: SnapshotBuilder): string[] =>
  planCluster(given.build()).steps.map(({ type, target, disruptive }) =>
    disruptive ? `${type} ${target} !` : `${type} ${target}`,
  );
const conditionOf = (given: SnapshotBuilder): string => {
  const found = planCluster(given.build()).conditions.find((c) => c.type === 'ConfigUpToDate');
  return `${found?.status} ${found?.reason}`;
};

/** A machine that has reported that its desired config needs a reboot. */
const asked: Partial<MachineView> = {
  desiredConfigHash: 'new',
  configRejection: { hash: 'new', message: 'needs a reboot', at: T0, needsReboot: true },
};
const sent: Partial<MachineView> = {
  desiredConfigHash: 'new',
  configHash: 'new',
  upgrade: { kind: 'config', target: '1.13.9', sentAt: T0, bootId: 'boot' },
};

const three = (
  b: Partial<MachineView>,
  c: Partial<MachineView> = {},
  a: Partial<MachineView> = {},
): SnapshotBuilder =>
  aCluster(3)
    .with({ bootstrappedAt: T0, wasReady: true })
    .machine('a', 'ready', a)
    .machine('b', 'ready', b)
    .machine('c', 'ready', c);

describe('configs that need a reboot', () => {
  test.each<[string, SnapshotBuilder, string[], string]>([
    ['no pending config reboots nothing', three({}), [], 'True AllApplied'],
    [
      'three pending machines reboot one at a time',
      three(asked, asked, asked),
      ['RebootIntoConfig b !'],
      'False WaitingForReboot',
    ],
    [
      'the leader reboots once the followers are done',
      three({}, {}, asked),
      ['RebootIntoConfig a !'],
      'False WaitingForReboot',
    ],
    [
      'no other machine reboots while one is down',
      three(sent, asked).seen('b', { ready: false }),
      [],
      'False Rebooting',
    ],
    ['no other machine reboots while one is about to go down', three(sent, asked), [], 'False Rebooting'],
    [
      'a new boot ID ends the reboot, and the next one waits for the next reconcile',
      three(sent, asked).seen('b', { bootId: 'next' }),
      ['EndUpgrade b'],
      'False Rebooting',
    ],
    [
      'a reboot that has not started after two minutes ends as a lost call',
      three(sent, asked).at(later(2 * 60_000)),
      ['EndUpgrade b'],
      'False Rebooting',
    ],
    [
      'no machine reboots while a voter is unhealthy',
      aCluster(3)
        .with({ bootstrappedAt: T0, wasReady: true })
        .machine('a', 'ready')
        .machine('b', 'ready', asked)
        .machine('c', 'down'),
      [],
      'False WaitingForReboot',
    ],
    [
      'no machine reboots for a config that is no longer desired',
      three({ ...asked, desiredConfigHash: 'hash' }),
      [],
      'True AllApplied',
    ],
    [
      'a pending Talos upgrade runs before the reboot',
      three({ ...asked }).seen('b', { talosVersion: '1.12.11' }),
      ['UpgradeTalos b !'],
      'False WaitingForReboot',
    ],
  ])('%s', (_name, given, steps, condition) => {
    expect(stepsOf(given)).toEqual(steps);
    expect(conditionOf(given)).toBe(condition);
  });

  test("workers wait for the control plane, then reboot within their set's parallelism", () => {
    const workers = (b: Partial<MachineView>): SnapshotBuilder =>
      three(b)
        .set({ id: 'gpu', name: 'gpu', role: 'worker', replicas: 3, updateParallelism: 2 })
        .machine('g1', 'ready', { setId: 'gpu', ...asked })
        .machine('g2', 'ready', { setId: 'gpu', ...asked, locked: true })
        .machine('g3', 'ready', { setId: 'gpu', ...asked });
    expect(stepsOf(workers(asked))).toEqual(['RebootIntoConfig b !']);
    expect(stepsOf(workers({}))).toEqual(['RebootIntoConfig g1', 'RebootIntoConfig g3']);
  });

  test('a locked machine keeps its config, with or without a reboot, and is reported', () => {
    const given = three({})
      .set({ id: 'gpu', name: 'gpu', role: 'worker', replicas: 1 })
      .machine('g1', 'ready', { setId: 'gpu', desiredConfigHash: 'new', locked: true });
    expect(stepsOf(given)).toEqual([]);
    expect(conditionOf(given)).toBe('False Locked');
    const { explain, complete } = planCluster(given.build());
    expect(explain.waiting).toEqual([
      { on: 'g1', cause: 'MachineLocked', message: 'config not applied: the machine is locked' },
      expect.objectContaining({
        on: 'demo',
        cause: 'Locked',
        message: expect.stringContaining('quorate cluster machine unlock demo'),
      }),
    ]);
    expect(complete).toBe(true);
  });

  test('a cluster that waits for a reboot is not complete', () => {
    expect(planCluster(three({}).build()).complete).toBe(true);
    const held = three(asked).seen('c', { kubernetesReady: false });
    expect(planCluster(held.build()).complete).toBe(false);
  });
});
