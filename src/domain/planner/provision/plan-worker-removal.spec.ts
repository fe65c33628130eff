import { later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { stored } from '../../../../test/support/a-pool';
import { ago, LATE, living, word } from '../../../../test/support/a-running-control-plane';
import { listNodeGroups } from '../autoscaling/node-groups';
import type { ClusterPlan } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineSetView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';
import { isConverged } from '../status/cluster-state';
import { awaitsOldMachine } from '../status/awaited-removals';

/**
 * Adds a pool with a machine for each letter, named after the pool and its place: `r` is ready, `s` is starting, `o` is
 * ready and has the earlier class, `p` is a request of that class without a machine, and `l` is such a worker that is leaving.
 */
function withPool(
  given: SnapshotBuilder,
  id: string,
  replicas: number,
  machines: string,
  set: Partial<MachineSetView> = {},
): SnapshotBuilder {
  given.set({ id, name: id, role: 'worker', sourceKind: 'class', replicas, ...set });
  machines.split('').forEach((kind, index) => {
    const name = `${id}${index}`;
    if (kind === 'p') {
      given.request(name, { setId: id });
    } else {
      given.machine(name, kind === 's' ? 'installing' : 'ready', {
        setId: id,
        ...(kind === 's' ? { configAppliedAt: LATE } : { history: { healthyAt: T0 } }),
      });
    }
    given.seen(name, { nodeReady: kind !== 's' });
    given.requested(name, {
      outdated: 'opl'.includes(kind),
      createdAt: kind === 's' ? LATE : later(index),
      ...(kind === 'l' && { deprovisionRequestedAt: LATE }),
    });
  });
  return given;
}

const pool = (replicas: number, machines: string, set?: Partial<MachineSetView>): SnapshotBuilder =>
  withPool(living(1), 'w', replicas, machines, set);

/** The pool `w` had three workers, and gives way to the pool `n`. */
const swap = (
  old: string,
  size: number,
  successors: string,
  set?: Partial<MachineSetView>,
): SnapshotBuilder =>
  withPool(
    pool(0, old, { retired: true, turnover: { swap: { leaving: 3, successors: { n: 0 } } } }),
    'n',
    size,
    successors,
    set,
  );

const die = (given: SnapshotBuilder, name: string): SnapshotBuilder =>
  given
    .with({ availableSince: T0 })
    .seen(name, { contact: 'unreachable', nodeReady: false })
    .marked(name, { history: { healthyAt: T0, unhealthySince: ago(180_000) } });

const stepsOf = (given: SnapshotBuilder): string[] =>
  planCluster(given.build()).steps.flatMap((step) =>
    step.type === 'CreateRequests'
      ? `${step.target} to ${step.alive}`
      : step.type === 'RequestDeprovision'
        ? `remove ${step.target}`
        : [],
  );

test.each<[string, SnapshotBuilder, string[]]>([
  ['a new class first adds one worker', pool(3, 'ooo'), ['w to 4']],
  ['no old worker leaves while the new one starts', pool(3, 'ooos'), []],
  ['an old worker leaves when the new one is ready', pool(3, 'ooor'), ['remove w2']],
  ['the next new worker waits until the old one is destroyed', pool(3, 'oolr'), []],
  ['then it is requested', pool(3, 'oor'), ['w to 4']],
  ['nothing is left to do with the last old worker leaving', pool(3, 'lrrr'), []],
  ['maxSurge: 2 replaces two at once', pool(3, 'ooorr', { maxSurge: 2 }), ['remove w2', 'remove w1']],
  ['maxSurge: 0 removes one old worker first', pool(3, 'ooo', { maxSurge: 0 }), ['remove w2']],
  ['maxSurge: 0 requests nothing until that one is destroyed', pool(3, 'ool', { maxSurge: 0 }), []],
  ['maxSurge: 0 waits for its successor', pool(3, 'oos', { maxSurge: 0 }), []],
  ['an old request without a machine goes at once', pool(3, 'oops'), ['remove w2']],
  ['a locked worker keeps its class', pool(2, 'or').marked('w0', { locked: true }), []],
  ['fewer, larger workers all join first', pool(2, 'oooo'), ['w to 6']],
  ['and no small one leaves for the first of them', pool(2, 'oooors'), []],
  ['a swap removes nothing while the new pool has no ready worker', swap('rrr', 3, 'sss'), []],
  ['a swap removes one old worker for one new one', swap('rrr', 3, 'rss'), ['remove w2']],
  ['and no second one for the same new worker', swap('rr', 3, 'rss'), []],
  ['a swap goes on once a smaller new pool is complete', swap('rr', 1, 'r'), ['remove w1']],
  [
    'a swap with maxSurge: 0 removes one old worker first',
    swap('rrr', 3, 'sss', { maxSurge: 0 }),
    ['remove w2'],
  ],
  ['a plain removal takes one worker at a time', pool(0, 'rrr'), ['remove w2']],
  ['and waits for the one that is being drained', pool(0, 'rrr').leaving('w2'), []],
  ['even if its Talos API hangs', pool(0, 'rrr').leaving('w2').seen('w2', { contact: 'unreachable' }), []],
  ['but not for one that is dead', die(pool(0, 'rrr').leaving('w2'), 'w2'), ['remove w1']],
  [
    'deleteStrategy lets more go at once',
    pool(0, 'rrr', { turnover: { parallelism: 1000 } }),
    ['remove w2', 'remove w1', 'remove w0'],
  ],
  [
    'a cordoned worker goes before a newer one',
    pool(2, 'rrr').seen('w0', { isCordoned: true }),
    ['remove w0'],
  ],
  [
    'a chosen worker goes before an unhealthy one',
    pool(2, 'rrr', { turnover: { first: ['w1'] } }).seen('w0', { ready: false }),
    ['remove w1'],
  ],
  [
    'a paused cluster removes nothing',
    pool(3, 'ooor').with({ pause: { by: 'ann', reason: 'test', at: T0 } }),
    [],
  ],
])('%s', (_, given, steps) => {
  expect(stepsOf(given)).toEqual(steps);
});

test.each([
  ['change of class', pool(3, 'ooos')],
  ['swap', swap('rrr', 3, 'sss')],
])('a %s that waits for a new worker names maxSurge: 0, and its operation stays open', (_, given) => {
  const { explain, progress } = planCluster(given.build());
  expect(explain.waiting).toContainEqual(
    expect.objectContaining({ on: 'pool w', message: expect.stringContaining('maxSurge: 0') }),
  );
  expect(progress.at(-1)).toMatchObject({ name: 'Workers removed', state: 'running' });
});

describe('with a quota of three machines of the class small', () => {
  const supply = { providerId: 'p', shape: { cpus: 2, memoryBytes: 4, diskBytes: 8 }, offeredClass: 'small' };
  const NO_SURGE = { supply, maxSurge: 0 };
  const small = (given: SnapshotBuilder): SnapshotBuilder => given.requested('w0', { offeredClass: 'small' });
  const planWith = (given: SnapshotBuilder, held: number): ClusterPlan =>
    planCluster({
      ...given.build(),
      quotas: [
        { className: 'small', limit: 3, held },
        { limit: 100, held },
      ],
    });

  test.each<[string, number, SnapshotBuilder, string[], boolean]>([
    ['a pool grows within it', 2, pool(3, 'rr', { supply }), ['CreateRequests'], false],
    [
      'a pool does not grow while a leaving worker fills it',
      3,
      pool(3, 'rrr', { supply }).leaving('w2', stored('Wiping')),
      [],
      true,
    ],
    ['a roll from another class gets no allowance', 3, pool(2, 'oo', { supply, maxSurge: 100 }), [], true],
    [
      'a swap within the class gets the allowance',
      3,
      small(swap('rrr', 3, '', { supply })),
      ['CreateRequests'],
      false,
    ],
    ['a swap gets no more than the allowance', 4, small(swap('rrr', 3, 's', { supply })), [], true],
    [
      'a swap with maxSurge: 0 removes a worker first',
      3,
      small(swap('rrr', 3, '', NO_SURGE)),
      ['RequestDeprovision'],
      true,
    ],
    [
      'a swap to two workers removes a third one first',
      4,
      small(swap('rrr', 2, '', { supply })).requested('w2', { offeredClass: 'small' }),
      ['RequestDeprovision'],
      true,
    ],
    ['but not one of another class', 4, swap('rrr', 2, '', { supply }), [], true],
    [
      'a swap with maxSurge: 0 removes none whose successor it would refuse',
      4,
      small(swap('rrr', 3, '', NO_SURGE)),
      [],
      true,
    ],
    ['nor does a roll with maxSurge: 0', 3, pool(2, 'oo', NO_SURGE), [], true],
  ])('%s, when the tenant has %i', (_, held, given, steps, namesQuota) => {
    const plan = planWith(given, held);
    expect(plan.steps.map(({ type }) => type).filter((type) => type.includes('Request'))).toEqual(steps);
    expect(
      plan.explain.waiting.some(({ message }) => message.includes('the quota is 3 machines of class small')),
    ).toBe(namesQuota);
  });

  test.each([
    [3, ['CreateRequests']],
    [4, ['WithdrawRemoval']],
  ])(
    'a draining old worker has lost its successor: when the tenant has %i, the steps are %j',
    (held, steps) => {
      const given = small(pool(3, 'orr', { supply })).leaving('w0', {
        ...stored('Draining', { reason: 'Roll' }),
        outdated: true,
      });
      const types = planWith(given, held).steps.map(({ type }) => type);
      expect(types.filter((type) => /Withdraw|Request/.test(type))).toEqual(steps);
    },
  );

  test('a repaired worker keeps its whole drain timeout beyond the allowance', () => {
    const drain = { startedAt: T0, triedAt: ago(9_000), left: ['default/web'], budgets: ['default/web'] };
    const given = small(pool(1, 'rr', { supply, drainLimitMs: 6 * 3_600_000 }))
      .leaving('w0')
      .marked('w0', { drain })
      .remediated({ hostname: 'w0', setId: 'w', endedAt: LATE });
    expect(planWith(given, 5).steps).toMatchObject([{ type: 'DrainNode', target: 'w0' }]);
  });
});

test('the autoscaler cannot empty a pool for which old workers wait', () => {
  const headroom = { isSuspended: false, machines: 100, classes: new Map() };
  const minSizeOf = (old: string): number | undefined =>
    listNodeGroups(swap(old, 1, 's', { autoscale: { min: 0, max: 5 } }).build(), headroom)[0]?.minSize;
  expect([minSizeOf('rrr'), minSizeOf('')]).toEqual([1, 0]);
});

describe('a request to replace the worker w0', () => {
  const marks = [{ kind: 'replace', machineId: 'request-w0' }];
  const isReplaced = (snapshot: ClusterSnapshot): boolean =>
    isConverged(snapshot, planCluster(snapshot).conditions) &&
    !awaitsOldMachine({ machineId: 'request-w0' }, { ...snapshot, marks });
  const asked = (given: SnapshotBuilder): SnapshotBuilder => given.marked('w0', { replacementAsked: word });
  const typesOf = (given: SnapshotBuilder): string[] =>
    planCluster(given.build()).steps.map(({ type, target }) => `${type} ${target}`);
  const hung = { history: { healthyAt: T0, unhealthySince: T0 } };

  test.each<[string, SnapshotBuilder, string[]]>([
    ['first requests its successor', pool(1, 'r'), ['CreateRequests w']],
    [
      'does so too if its Talos API hangs',
      pool(1, 'r').seen('w0', { contact: 'unreachable' }).marked('w0', hung),
      ['CreateRequests w'],
    ],
    ['drains nothing while the successor starts', pool(1, 'rs'), []],
    ['removes it when the successor is ready', pool(1, 'rr'), ['RequestDeprovision w0']],
    ['removes it first with maxSurge: 0', pool(1, 'r', { maxSurge: 0 }), ['RequestDeprovision w0']],
    [
      'then requests nothing until it is destroyed',
      pool(1, 'r', { maxSurge: 0 }).leaving('w0'),
      ['DrainNode w0'],
    ],
    ['goes first in a roll, within the same surge', pool(2, 'oor'), ['RequestDeprovision w0']],
    ['does not wait for a successor if it is dead', die(pool(1, 'r'), 'w0'), ['Remediate w0']],
    ['is refused if it is protected', pool(1, 'r').marked('w0', { kept: word }), ['RefuseReplacement w0']],
  ])('%s', (_, given, steps) => {
    expect(typesOf(asked(given))).toEqual(steps);
  });

  test.each([
    ['is open while the provider deletes it', {}, false],
    ["ends once its deletion waits for an operator's decision", { undecided: { ofPlatform: true } }, true],
  ])('%s', (_, request, isOver) => {
    const snapshot = asked(pool(1, 'rr').leaving('w0', { gateOpenedAt: LATE, ...request })).build();
    expect(isReplaced(snapshot)).toBe(isOver);
  });

  test('says so when no successor can come', () => {
    const given = asked(pool(1, 'r').request('w1', { setId: 'w', phase: 'Failed', givenUp: true }));
    const { explain } = planCluster(given.build());
    expect(isReplaced(given.build())).toBe(false);
    expect(explain.waiting).toEqual(
      expect.arrayContaining([
        {
          on: 'pool w',
          cause: 'NewWorkers',
          message: expect.stringMatching(/1 worker is to be replaced.*maxSurge: 0/),
        },
        expect.objectContaining({
          on: 'w1',
          cause: 'ProvisioningFailed',
          message: expect.stringContaining('the provider cannot create this machine'),
        }),
      ]),
    );
  });
});

test('workers that a pool no longer lists are drained one at a time', () => {
  const given = living(1).set({ id: 'w', name: 'w', role: 'worker', sourceKind: 'machines', replicas: 0 });
  ['x', 'y'].forEach((name) =>
    given.bare(name, 'ready', { setId: 'w', history: { healthyAt: T0 } }).seen(name, { nodeReady: true }),
  );
  const drained = () =>
    planCluster(given.build()).steps.flatMap(({ type, target }) => (type === 'DrainNode' ? target : []));
  expect(drained()).toEqual(['x']);
  given.marked('y', { drain: { startedAt: ago(9_000), triedAt: ago(9_000), left: ['default/a'] } });
  expect(drained()).toEqual(['y']);
});

describe('a drain that has taken an hour', () => {
  const drain = { startedAt: T0, triedAt: ago(9_000), left: ['default/web'] };
  const blocked = { ...drain, budgets: ['default/web'], blockedAt: drain.triedAt };
  const rolled = (): SnapshotBuilder => pool(1, 'lr').requested('w0', stored('Draining', { reason: 'Roll' }));
  const isGivenUp = (given: SnapshotBuilder): boolean =>
    planCluster(given.build()).steps.some(({ type }) => type === 'GiveUpDrain');

  test.each<[string, SnapshotBuilder, boolean]>([
    [
      'waits for a budget in a plain removal',
      pool(0, 'r').leaving('w0').marked('w0', { drain: blocked }),
      false,
    ],
    ['waits for a budget in a roll', rolled().marked('w0', { drain: blocked }), false],
    [
      'waits for a budget in a requested replacement',
      pool(1, 'rr').leaving('w0').marked('w0', { drain: blocked, replacementAsked: word }),
      false,
    ],
    ['waits for a budget in a swap', swap('r', 1, 'r').leaving('w0').marked('w0', { drain: blocked }), false],
    [
      'gives a pod that a budget has just released its time to stop',
      rolled().marked('w0', { drain: { ...drain, blockedAt: ago(20_000) } }),
      false,
    ],
    ['is given up in a roll if a pod merely does not stop', rolled().marked('w0', { drain }), true],
  ])('%s', (_, given, expected) => {
    expect(isGivenUp(given)).toBe(expected);
  });

  test('is listed as stuck in a roll, with the budget', () => {
    expect(planCluster(rolled().marked('w0', { drain: blocked }).build()).stuck).toContainEqual(
      expect.objectContaining({
        name: 'w0',
        waitsFor: 'DisruptionBudget',
        message: expect.stringContaining('default/web'),
      }),
    );
  });
});

test.each<[string, number, string, number[]]>([
  ['at rest', 2, 'rr', [1, 5]],
  ['that grows at its request', 3, 'rrs', [1, 5]],
  ['whose first worker is starting', 1, 's', [1, 1]],
  ['whose surge worker is starting', 2, 'oos', [2, 2]],
  ['whose surge worker is ready', 2, 'oor', [2, 5]],
])(
  'the autoscaler sees a pool %s, with a target of %i and the machines %s, with the limits %j',
  (_, replicas, machines, limits) => {
    const headroom = { isSuspended: false, machines: 100, classes: new Map() };
    const [group] = listNodeGroups(
      pool(replicas, machines, { autoscale: { min: 1, max: 5 } }).build(),
      headroom,
    );
    expect([group?.minSize, group?.maxSize]).toEqual(limits);
  },
);

test.each([
  ['no', '', false],
  ['a', 'r', true],
])(
  'a replaced worker whose pool gives way to one with %s ready worker (%j) leaves: %s',
  (_, successors, leaves) => {
    const { steps } = planCluster(swap('r', 1, successors).marked('w0', { replacementAsked: word }).build());
    expect(steps.some(({ type }) => type === 'RequestDeprovision')).toBe(leaves);
  },
);
