import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import type { ClusterRow } from './cluster-rows';
import { refuseCaRotation, refuseUpgradeHold } from './evaluate-cluster-actions';
import { holdAfterSync, openChanges, openUpgrades, runStateOf } from './upgrade-run';

const wanted = { talosVersion: '1.13.9', kubernetesVersion: '1.35.4' };
const abort = {
  kind: 'aborted',
  by: 'token:ann',
  at: '2026-06-01T11:55:00.000Z',
  reason: 'wrong',
  ...wanted,
};

test.each([
  [
    'a return leaves an open Kubernetes upgrade aborted',
    'False',
    { talosVersion: '1.13.7' },
    { ...abort, talosVersion: '1.13.7' },
  ],
  ['a return ends the abort if no Kubernetes upgrade is open', 'True', { talosVersion: '1.13.7' }, null],
  [
    'a return of both versions ends the abort',
    'False',
    { talosVersion: '1.13.7', kubernetesVersion: '1.34.3' },
    null,
  ],
  ['a newer Talos release ends the abort', 'False', { talosVersion: '1.13.10' }, null],
  [
    'another Kubernetes version leaves the Talos upgrade aborted',
    'False',
    { kubernetesVersion: '1.35.5' },
    abort,
  ],
])('%s', (_, status, versions, hold) => {
  const conditions = [
    { type: 'TalosUpToDate', status: 'False' },
    { type: 'KubernetesUpToDate', status },
  ];
  const existing = { spec: wanted, upgradeHold: abort, conditions } as unknown as ClusterRow;
  expect(holdAfterSync(existing, { ...wanted, ...versions } as ClusterSpec)).toEqual(hold);
});

describe('the rollout of a cluster', () => {
  const UNSEEN = ['TalosUpToDate', 'KubernetesUpToDate', 'ConfigUpToDate'].map((type) => ({
    type,
    status: 'Unknown',
    reason: 'NotSeenYet',
  }));
  const ROLLED_BACK = { type: 'ConfigUpToDate', status: 'False', reason: 'ConfigRolledBack' };
  const cluster = (more: object): ClusterRow =>
    ({
      spec: wanted,
      generation: 1,
      observedGeneration: 1,
      reachedTalos: '1.13.9',
      kubernetesSpan: { lowest: '1.35.4', highest: '1.35.4' },
      conditions: [],
      bootstrappedAt: new Date(0),
      upgradeHold: null,
      restore: null,
      caRotation: null,
      deleteRequestedAt: null,
      ...more,
    }) as unknown as ClusterRow;
  const reachedTalos = '1.13.7';
  const kubernetesSpan = { lowest: '1.35.1', highest: '1.35.1' };

  test.each<[string, string, string[], object]>([
    ['whose machines are all unreachable', 'Idle', [], { conditions: UNSEEN }],
    [
      'that has no machines yet',
      'Idle',
      [],
      { conditions: UNSEEN, reachedTalos: null, kubernetesSpan: null },
    ],
    ['that went down during an upgrade', 'Running', ['talos'], { conditions: UNSEEN, reachedTalos }],
    ['whose upgrade no reconcile has seen', 'Running', ['kubernetes'], { generation: 2, kubernetesSpan }],
    ['whose config was rolled back', 'Halted', ['config'], { conditions: [ROLLED_BACK] }],
    [
      'with a machine that is ahead of its template',
      'Idle',
      [],
      { conditions: [{ type: 'TalosUpToDate', status: 'False', reason: 'VersionAhead' }] },
    ],
  ])('%s is %s, with the changes %j', (_, state, changes, more) => {
    expect([runStateOf(cluster(more)), openChanges(cluster(more))]).toEqual([state, changes]);
  });

  test('that is down has nothing to abort, and holds up no CA rotation', () => {
    const down = cluster({ conditions: UNSEEN });
    expect(refuseUpgradeHold(down, 'aborted')?.code).toBe('NOTHING_TO_ABORT');
    expect(refuseCaRotation(down)).toBeUndefined();
  });

  test('that is down with a halted config is retried without a Kubernetes upgrade', () => {
    expect(openUpgrades(cluster({ conditions: [...UNSEEN.slice(0, 2), ROLLED_BACK] }))).toEqual(['upgrade']);
  });
});
