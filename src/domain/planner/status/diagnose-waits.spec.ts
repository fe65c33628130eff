import type { SnapshotBuilder } from '../../../../test/support/a-cluster';
import { A_SPEC } from '../../../../test/support/a-cluster';
import { ago, LATE, living, word } from '../../../../test/support/a-running-control-plane';
import { planCluster } from '../plan-cluster';

const rejection = { hash: 'new', message: 'no', at: LATE };
const spec = { ...A_SPEC, talosVersion: '1.13.10' };
const failed = {
  kind: 'upgrade',
  target: '1.13.10',
  sentAt: ago(1000),
  bootId: '',
  failure: 'RolledBack',
} as const;
const held = (kind: 'paused' | 'aborted'): SnapshotBuilder =>
  living(3).with({
    spec,
    upgradeHold: {
      ...word,
      kind,
      talosVersion: spec.talosVersion,
      kubernetesVersion: spec.kubernetesVersion,
    },
  });

test.each<[string, string, SnapshotBuilder]>([
  [
    'a rolled-back config',
    'quorate cluster rollout retry',
    living(3).marked('a', { desiredConfigHash: 'new', configRejection: { ...rejection, rolledBack: true } }),
  ],
  [
    'a rejected config',
    'quorate template sync',
    living(3)
      .set({ id: 'cps', name: 'control-planes', replicas: 3, sourceKind: 'class' })
      .marked('a', { desiredConfigHash: 'new', configRejection: rejection }),
  ],
  [
    'a failed Talos upgrade',
    'quorate cluster rollout retry',
    living(3).with({ spec }).marked('a', { upgrade: failed }),
  ],
  ['an aborted upgrade', 'quorate cluster rollout retry', held('aborted')],
  ['a paused upgrade', 'quorate cluster rollout resume', held('paused')],
  ['a paused cluster', 'quorate cluster resume', living(3).with({ pause: word })],
  [
    'a locked machine with an older config',
    'quorate cluster machine unlock',
    living(3).marked('a', { desiredConfigHash: 'new', locked: true }),
  ],
])('for %s, explain names %s once', (_halt, command, given) => {
  const { waiting } = planCluster(given.build()).explain;
  expect(waiting.filter(({ message }) => message.includes(command))).toHaveLength(1);
});

test('explain names no command for a healthy cluster', () => {
  expect(planCluster(living(3).build()).explain.waiting).toEqual([]);
});

const ownMachines = (): SnapshotBuilder =>
  living(3).set({ id: 'cps', name: 'control-planes', replicas: 3, sourceKind: 'class' });

test.each<[string, string[], SnapshotBuilder]>([
  [
    "a config that the tenant's machine rejected",
    ['tenant ConfigRejected'],
    ownMachines().marked('a', { desiredConfigHash: 'new', configRejection: rejection }),
  ],
  [
    'a failed Talos upgrade of a managed machine',
    ['platform TalosUpgradeFailed'],
    living(3).with({ spec }).marked('a', { upgrade: failed }),
  ],
  ['an aborted upgrade', [], held('aborted')],
  ['a paused upgrade', [], held('paused')],
  ['a paused cluster', [], living(3).with({ pause: word })],
  ['a locked machine', [], living(3).marked('a', { desiredConfigHash: 'new', locked: true })],
  ['an upgrade that goes on', [], living(3).with({ spec })],
])('%s needs these actions: %j', (_wait, expected, given) => {
  const { neededActions } = planCluster(given.build());
  expect([...new Set(neededActions.map(({ actor, cause }) => `${actor} ${cause}`))]).toEqual(expected);
});
