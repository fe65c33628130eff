import { T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { LATE, living } from '../../../../test/support/a-running-control-plane';
import type { MachineView } from '../model/cluster-snapshot';
import { planRevert } from './plan-revert';

const FAILURE = { hash: 'new', message: 'bad', at: LATE };
const rolledBack = (more: Partial<MachineView>): SnapshotBuilder =>
  living(1).marked('a', {
    desiredConfigHash: 'new',
    configRejection: { ...FAILURE, rolledBack: true },
    ...more,
  });
const sparing = (given: SnapshotBuilder): SnapshotBuilder =>
  given.set({ id: 'cps', name: 'control-planes', replicas: 1, sparesNewMachines: true });
const crashed = (crashes: number): MachineView['history'] => ({
  healthyAt: T0,
  runs: { 'kube-controller-manager': { changedAt: T0, crashes } },
});
const restored = (more: Partial<MachineView> = {}, members = 1): SnapshotBuilder =>
  living(members).marked('a', {
    newPatches: 'due',
    goodConfigHash: 'good',
    configAppliedAt: T0,
    history: crashed(2),
    ...more,
  });
const RESTORE = {
  backupId: 'b',
  clusterId: 'cluster',
  takenAt: T0,
  formerNodes: [],
  by: 'ann',
  at: LATE,
  reason: '',
};

test.each<[string, SnapshotBuilder, string[]]>([
  ['patches that alone failed are taken from all machines', rolledBack({ goodConfigHash: 'hash' }), ['all']],
  ['so are those that hold up another change', rolledBack({ goodConfigHash: 'other' }), ['all']],
  [
    "patches that failed with the platform's config are kept from new machines",
    rolledBack({ goodConfigHash: 'other' }).with({
      maintenance: { requested: 1, settled: 0, carried: { hasTenantChange: true } },
    }),
    ['new'],
  ],
  ['that is recorded once', sparing(rolledBack({ goodConfigHash: 'other' })), []],
  [
    'a CA rotation takes them from all machines',
    sparing(rolledBack({ goodConfigHash: 'other' })).with({
      caRotation: { by: 'ann', at: LATE, reason: '' },
    }),
    ['all'],
  ],
  [
    'patches that an older Talos rejected are kept from new machines',
    rolledBack({ goodConfigHash: 'hash', configRejection: { ...FAILURE, rejectedAtOnce: true } }).seen('a', {
      talosVersion: '1.12.6',
    }),
    ['new'],
  ],
  [
    'a CA rotation does not wait for the upgrade that may accept them',
    rolledBack({ goodConfigHash: 'other', configRejection: { ...FAILURE, rejectedAtOnce: true } })
      .seen('a', { talosVersion: '1.12.6' })
      .with({ caRotation: { by: 'ann', at: LATE, reason: '' } }),
    ['all'],
  ],
  ['a failure without a change of patches reverts nothing', rolledBack({ goodConfigHash: 'new' }), []],
  ['new machines get the patches again once a machine has verified them', sparing(living(1)), ['none']],
  [
    'a machine that a restore has started verifies nothing',
    sparing(living(1)).with({ restore: RESTORE }),
    [],
  ],
  ['nor does one that is still starting', sparing(living(1)).marked('a', { history: {} }), []],
  ['patches with which a restored machine crashes are taken from all machines', restored(), ['all']],
  ['one crash takes nothing back', restored({ history: crashed(1) }), []],
  ['nor does a crash during the restore', restored().with({ restore: RESTORE }), []],
  ['nor one with the last good patches', restored({ newPatches: undefined }), []],
  ['nor one with patches that change only other machines', restored({ goodConfigHash: 'hash' }), []],
  ['nor one before the new patches have arrived', restored({ desiredConfigHash: 'new' }), []],
  ['a later config is left to its verification', restored({ configAppliedAt: LATE }), []],
  [
    'patches stay if the component has led with them on another member',
    restored({}, 3).marked('b', {
      history: { runs: { 'kube-controller-manager': { changedAt: T0, hasLed: true } } },
    }),
    [],
  ],
])('%s', (_, given, machines) => {
  const steps = planRevert(given.build());
  expect(steps.map((one) => one.type === 'RevertPatches' && (one.machines ?? 'all'))).toEqual(machines);
});
