import { A_CONFIG_CHANGE, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { LATE, living, word } from '../../../../test/support/a-running-control-plane';
import type { Condition } from '../../shared/condition';
import type { PoolNodesRecord } from '../model/autoscaling-view';
import type { ClusterView, MachineSetView, MachineView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';
import { listNodeGroups, type Headroom, type NodeGroup } from './node-groups';
import { planPoolNodes } from './plan-pool-nodes';
import {
  cancelGrowth,
  growPool,
  removeNodes,
  updateLimits,
  type NamedNode,
  type Scaling,
} from './scale-pool';

const ROOM: Headroom = { isSuspended: false, machines: 100, classes: new Map() };
const WORKER = { setId: 'pool', history: { healthyAt: T0 } };

/** A pool with the ready machines x and y. */
const pool = (replicas = 2, min = 0): SnapshotBuilder =>
  living(1)
    .set({
      id: 'pool',
      name: 'batch',
      role: 'worker',
      sourceKind: 'class',
      replicas,
      autoscale: { min, max: 5 },
    })
    .machine('x', 'ready', WORKER)
    .machine('y', 'ready', WORKER);
const groupOf = (given: SnapshotBuilder, room = ROOM): NodeGroup => listNodeGroups(given.build(), room)[0]!;
const node = (name: string): NamedNode => ({ name, providerId: `quorate://request-${name}` });
const remove = (given: SnapshotBuilder, ...nodes: NamedNode[]): Scaling =>
  removeNodes(
    given.build(),
    groupOf(given),
    nodes,
    given.build().machines.map(({ hostname }) => ({ hostname, hasDataDisk: false, volumes: [] })),
  );
const conditionOf = (given: SnapshotBuilder, type: string): Partial<Condition> | undefined =>
  planCluster(given.build()).conditions.find((one) => one.type === type);

describe('removing Nodes', () => {
  test('removes the named machine once, and lowers the target by one', () => {
    expect(remove(pool(), node('x'), node('x')).changes).toMatchObject([
      { replicas: 1, remove: ['request-x'] },
    ]);
  });

  test('changes nothing for a machine that is already leaving', () => {
    expect(remove(pool(1).leaving('x'), node('x'))).toEqual({ changes: [] });
  });

  test.each<[string, Partial<MachineView>]>([
    ['is locked', { locked: true }],
    ['is excluded from replacement', { kept: word }],
    ['is being upgraded or reconfigured', { configChange: A_CONFIG_CHANGE }],
    ['is starting or being repaired', { replacementAsked: word, history: {} }],
    ['is starting or being repaired', { facts: { contact: 'unreachable' } }],
    ['is starting or being repaired', { facts: { contact: 'maintenance' }, history: {} }],
  ])('keeps a machine that %s, and removes the other', (why, marks) => {
    const { changes, refusal } = remove(pool().marked('x', marks), node('x'), node('y'));
    expect(changes).toMatchObject([{ replicas: 1, remove: ['request-y'] }]);
    expect(refusal?.message).toBe(`x stays, because it ${why}`);
  });

  test.each<[string, SnapshotBuilder, NamedNode, string]>([
    [
      'a healthy machine whose Node the autoscaler did not find',
      pool(),
      { ...node('x'), name: node('x').providerId },
      'lacks the',
    ],
    ['a control-plane machine', pool(), node('a'), 'is not in pool batch'],
    ['a pool at its minimum', pool(2, 2), node('x'), 'at its minimum'],
    ['a pool whose surplus worker waits to leave', pool(1), node('x'), 'replaced or removed in turn'],
    [
      'the replacement of an unfinished repair',
      pool().remediated({ hostname: 'old', replacementRequestId: 'request-x' }),
      node('x'),
      'being repaired',
    ],
  ])('is refused for %s', (_, given, named, why) => {
    expect(remove(given, named)).toMatchObject({
      changes: [],
      refusal: { message: expect.stringContaining(why) },
    });
  });
});

test.each<Partial<ClusterView>>([{ pause: word }, { freeze: word }, { deleteRequestedAt: T0 }])(
  'a cluster with %j keeps its size',
  (hold) => {
    const given = pool().with(hold);
    expect(groupOf(given)).toMatchObject({ minSize: 2, maxSize: 2 });
    expect(() => remove(given, node('x'))).toThrow(expect.objectContaining({ code: 'SCALING_REFUSED' }));
    expect(() => growPool(groupOf(given), 1)).toThrow(expect.objectContaining({ code: 'SCALING_REFUSED' }));
  },
);

test.each([
  [0, 'delta must be positive'],
  [-1, 'delta must be positive'],
  [4, 'has a maximum of 5 machines'],
])('growth by %i is refused: %s', (delta, message) => {
  expect(() => growPool(groupOf(pool()), delta)).toThrow(message);
});

test('lowering the target cancels only what has no machine, the unrequested first', () => {
  const given = pool(4).request('z', { setId: 'pool' });
  const cancel = (delta: number): Scaling => cancelGrowth(given.build(), groupOf(given), delta);
  expect(cancel(-1).changes).toMatchObject([{ replicas: 3, remove: [] }]);
  expect(cancel(-2).changes).toMatchObject([{ replicas: 2, remove: ['request-z'] }]);
  expect(() => cancel(-3)).toThrow('2 machine requests that can be cancelled');
});

test.each([
  [0, 'NoCapacity'],
  [3, undefined],
])('with a minimum of %i, a request that lacks capacity reports %s', (min, reason) => {
  const given = pool(3, min).request('z', { setId: 'pool', lacksCapacity: true });
  expect(groupOf(given).instances.map(({ failure }) => failure?.reason)).toEqual([
    undefined,
    undefined,
    reason,
  ]);
});

test.each<[Partial<Headroom>, number, string | undefined]>([
  [{ machines: 1 }, 3, undefined],
  [{ machines: 0 }, 2, 'QuotaExceeded'],
  [{ machines: -4 }, 2, 'QuotaExceeded'],
  [{ isSuspended: true }, 2, 'TenantSuspended'],
])('a tenant with %j has a maximum of %i, and is told %s', (room, maxSize, reason) => {
  const group = groupOf(pool(), { ...ROOM, ...room });
  expect([group.maxSize, updateLimits(pool().build(), [group]).changes[0]?.growthLimit?.reason]).toEqual([
    maxSize,
    reason,
  ]);
});

describe('a pool that could not get a worker back', () => {
  const supply = { providerId: 'p', shape: { cpus: 2, memoryBytes: 4, diskBytes: 8 }, offeredClass: 'small' };
  const offered = (values: Partial<MachineSetView> = {}): SnapshotBuilder =>
    pool().set({
      id: 'pool',
      name: 'batch',
      role: 'worker',
      sourceKind: 'class',
      replicas: 2,
      autoscale: { min: 0, max: 2 },
      supply,
      ...values,
    });

  test.each<[string, SnapshotBuilder, Partial<Headroom>, string]>([
    ['its tenant is suspended', offered(), { isSuspended: true }, 'TenantSuspended'],
    [
      'its class is no longer offered',
      offered(),
      { classes: new Map([['small', { machines: 9, isAvailable: false }]]) },
      'NoCapacity',
    ],
    ['its class is gone', offered({ supply: undefined }), {}, 'NoCapacity'],
  ])('because %s keeps its size, and says why', (_, given, room, reason) => {
    const group = groupOf(given, { ...ROOM, ...room });
    expect(group).toMatchObject({ minSize: 2, maxSize: 2, cap: { reason } });
    expect(() => removeNodes(given.build(), group, [node('x')], [])).toThrow('pool batch keeps its size');
    expect(() => cancelGrowth(given.build(), group, -1)).toThrow('pool batch keeps its size');
  });

  test('because its tenant is beyond a quota may still shrink', () => {
    expect(groupOf(offered(), { ...ROOM, machines: -1 }).minSize).toBe(0);
  });
});

test('WorkersReady ignores a scale-up, but not the minimum or a machine that failed', () => {
  const statusOf = (given: SnapshotBuilder): unknown => conditionOf(given, 'WorkersReady')?.status;
  expect(statusOf(pool(3).machine('z', 'installing', { setId: 'pool' }))).toBe('True');
  expect(statusOf(pool(3, 3).machine('z', 'installing', { setId: 'pool' }))).toBe('False');
  expect(statusOf(pool(3).machine('z', 'down', WORKER))).toBe('False');
});

describe("the pools' Nodes", () => {
  const record = (values: Partial<PoolNodesRecord> = {}): Partial<ClusterView> => ({
    poolNodes: {
      fingerprint: (planPoolNodes(pool().build()).steps[0] as { fingerprint: string }).fingerprint,
      isAutoscaled: true,
      at: LATE.toISOString(),
      isRunning: true,
      conflicts: [],
      ...values,
    },
  });

  test('are not touched in a cluster without workers', () => {
    expect([planPoolNodes(living(1).build()).steps, conditionOf(living(1), 'Autoscaling')]).toEqual([
      [],
      undefined,
    ]);
  });

  test('of a fixed pool are updated when its labels change or a Node may be new, and never by time alone', () => {
    const fixed = () =>
      living(1)
        .set({ id: 'w', name: 'web', role: 'worker', replicas: 1 })
        .machine('x', 'ready', { setId: 'w' });
    const { poolNodes, spec } = fixed().build().cluster;
    const workers = [{ ...spec.controlPlane, name: 'web', nodeLabels: { a: 'b' } }];
    const clusters = [
      fixed().at(new Date(LATE.getTime() + 86_400_000)),
      fixed().with({ spec: { ...spec, workers } }),
      fixed().marked('x', { history: { registeredKubelet: 'later' } }),
    ];
    expect(clusters.map((given) => planPoolNodes(given.with({ poolNodes }).build()).steps.length)).toEqual([
      0, 1, 1,
    ]);
  });

  test('are updated again when a machine is locked, and not before', () => {
    expect(planPoolNodes(pool().with(record()).build()).steps).toEqual([]);
    expect(planPoolNodes(pool().with(record()).marked('y', { locked: true }).build()).steps).toMatchObject([
      {
        nodes: [
          { ...node('x'), isProtected: false },
          { ...node('y'), isProtected: true },
        ],
      },
    ]);
  });

  test.each<[Partial<PoolNodesRecord>, string]>([
    [{}, 'AutoscalerRunning'],
    [{ isRunning: false }, 'AutoscalerNotRunning'],
    [{ conflicts: ['x'] }, 'ProviderIdConflict'],
  ])('with the record %j give the reason %s', (values, reason) => {
    expect(conditionOf(pool().with(record(values)), 'Autoscaling')?.reason).toBe(reason);
  });
});

test("a taint is newer than a worker's config only if its pool was seen without it after that config", () => {
  const newerKeysAfter = (taintTimes: PoolNodesRecord['taintTimes']): unknown => {
    const snapshot = pool().build();
    const poolNodes = {
      fingerprint: '',
      at: T0.toISOString(),
      isRunning: true,
      conflicts: [],
      ...(taintTimes && { taintTimes }),
    };
    const workers = [{ name: 'batch', nodeTaints: { gpu: 'NoSchedule' } }];
    const cluster = {
      ...snapshot.cluster,
      poolNodes,
      spec: { ...snapshot.cluster.spec, workers },
    } as unknown as ClusterView;
    const [step] = planPoolNodes({ ...snapshot, cluster }).steps;
    return step?.type === 'SyncPoolNodes' ? step.nodes[0]?.newerTaintKeys : 'no step';
  };
  const at = (time: string | null) => ({ batch: { 'gpu=:NoSchedule': time } });
  const records = [undefined, at(null), at('2000-01-01T00:00:00Z'), { batch: {} }, at(LATE.toISOString())];
  expect(records.map(newerKeysAfter)).toEqual([undefined, undefined, undefined, ['gpu'], ['gpu']]);
});
