/** Tests the disruption table: when two planners want to disrupt, only the one with higher priority does. */
import { allAt } from '../kubernetes/components';
import { A_SPEC, aCluster, later, T0, type SnapshotBuilder } from '../../../test/support/a-cluster';
import { DISRUPTIONS } from './disruption-table';
import { planCluster } from './plan-cluster';

const NOW = later(3_600_000);
const word = { by: 'token:ann', at: NOW, reason: 'bad disk' };

interface Wish {
  row: string;
  /** Changes the snapshot so that this planner, and no other, has a step to run. */
  wants: (given: SnapshotBuilder) => void;
  step: string;
}

/** The planners in the order of the disruption table, highest priority first. */
const WISHES: readonly Wish[] = [
  {
    row: 'RestoreStart',
    wants: (given) =>
      given.with({
        backup: { failures: 0, askedAt: word.at, newest: { id: 'undo', takenAt: word.at } },
        restore: { ...word, backupId: 'b', clusterId: 'c', takenAt: T0, checkedAt: NOW, formerNodes: [] },
      }),
    step: 'BeginRestore demo',
  },
  {
    row: 'MembershipRepair',
    wants: (given) =>
      given
        .members({ id: 'x', hostname: 'x', isLearner: false })
        .with({ strays: [{ memberId: 'x', since: T0 }] }),
    step: 'RemoveMember x',
  },
  {
    row: 'MachineRemoval',
    wants: (given) =>
      given
        .machine('f', 'ready', { drainSkipAsked: word })
        .leaving('f', { neverClaimed: false, deprovisionRequestedAt: T0 }),
    step: 'LeaveEtcd f',
  },
  {
    row: 'Remediation',
    wants: (given) => given.marked('b', { replacementAsked: word }),
    step: 'Remediate b',
  },
  {
    row: 'Join',
    wants: (given) =>
      given.set({ id: 'cps', name: 'control-planes', replicas: 6 }).machine('g', 'maintenance'),
    step: 'ApplyConfig g',
  },
  {
    row: 'TalosUpgrade',
    wants: (given) => given.seen('c', { talosVersion: '1.12.11' }),
    step: 'UpgradeTalos c',
  },
  {
    row: 'ConfigReboot',
    wants: (given) =>
      given.marked('d', {
        desiredConfigHash: 'new',
        configRejection: { hash: 'new', message: '', at: T0, needsReboot: true },
      }),
    step: 'RebootIntoConfig d',
  },
  {
    row: 'KubernetesUpgrade',
    wants: (given) => {
      const { kubernetesVersion: version } = A_SPEC;
      const versions = { ...allAt('control-plane', version), apiServer: '1.36.1' };
      'abcdefg'.split('').forEach((name) =>
        given.marked(name, {
          kubernetes: {
            versions: name === 'e' ? versions : allAt('control-plane', version),
            images: { version, at: T0 },
          },
        }),
      );
    },
    step: 'UpgradeComponent e',
  },
];

function planOf(...wishes: readonly Wish[]): string[] {
  const given = aCluster(5).at(NOW).with({ bootstrappedAt: T0, wasReady: true });
  for (const name of 'abcde') {
    given.machine(name, 'ready', { history: { healthyAt: T0, memberId: name } });
  }
  wishes.forEach(({ wants }) => wants(given));
  const { steps } = planCluster(given.build());
  return steps.filter((s) => s.disruptive).map((s) => `${s.type} ${s.target}`);
}

test('this test covers every row of the table, in order', () => {
  const rows = DISRUPTIONS.map(({ name }) => name);
  expect(rows.filter((name) => WISHES.some(({ row }) => row === name))).toEqual(WISHES.map(({ row }) => row));
});

test.each(WISHES)('$row as the only pending disruption plans $step', (input) => {
  expect(planOf(input)).toEqual([input.step]);
});

test.each(
  WISHES.flatMap((higher, rank) =>
    WISHES.slice(rank + 1).map((lower) => ({ higher, lower, names: `${higher.row} before ${lower.row}` })),
  ),
)('$names', ({ higher, lower }) => {
  expect(planOf(lower, higher)).toEqual([higher.step]);
});
