import { T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import {
  ago,
  also,
  LATE,
  living,
  silent,
  stepsOf,
  word,
} from '../../../../test/support/a-running-control-plane';
import type { MachineFacts } from '../../machines/machine-facts';
import { MINUTE_MS } from '../../shared/units';
import { planCluster } from '../plan-cluster';
import type { NodeDrain } from '../model/stored/machine-removal';

const POOL = { id: 'w', name: 'w', role: 'worker', replicas: 0 } as const;
const HUNG = { contact: 'unreachable', nodeReady: true } as const;
const DEAD = { contact: 'unreachable', nodeReady: false } as const;
const failingFor = (ms: number): object => ({ history: { healthyAt: T0, unhealthySince: ago(ms) } });
const LONG = failingFor(10 * MINUTE_MS);

/** The worker `w` has been leaving its pool for an hour. */
const leaving = (facts: Partial<MachineFacts>, machine: object = LONG): SnapshotBuilder =>
  living(1)
    .with({ availableSince: T0 })
    .set({ ...POOL, sourceKind: 'class' })
    .machine('w', 'ready', { setId: 'w', ...machine })
    .seen('w', facts)
    .leaving('w');

const withoutApi = (given: SnapshotBuilder, ms = 3 * MINUTE_MS): SnapshotBuilder =>
  given.seen('a', { kubernetesReady: false }).marked('a', silent(ms, 'a'));

const blocked: NodeDrain = {
  startedAt: T0,
  triedAt: ago(9_000),
  blockedAt: ago(9_000),
  left: ['shop/db-0'],
  budgets: ['shop/db'],
};

/** The steps on a machine, each with the reason for skipping its drain. */
const outcomeOf = (given: SnapshotBuilder, name = 'w'): string[] =>
  planCluster(given.build())
    .steps.filter(({ target }) => target === name)
    .map((one) =>
      'skippedDrain' in one ? `${one.type}: ${one.skippedDrain?.split('because ')[1]}` : one.type,
    );

test.each<[string, SnapshotBuilder, string]>([
  ['whose Talos API hangs is drained', leaving(HUNG), 'DrainNode'],
  ['whose Node was not asked about is drained', leaving({ ...HUNG, nodeReady: undefined }), 'DrainNode'],
  ['that one probe found not Ready is drained', leaving({ nodeReady: false }, failingFor(0)), 'DrainNode'],
  [
    'that is Ready is drained, although its provider denies it',
    leaving(HUNG).marked('w', { gone: true }),
    'DrainNode',
  ],
  [
    'whose Talos API hangs keeps to a budget in a roll',
    leaving(HUNG).requested('w', { outdated: true }).marked('w', { drain: blocked }),
    'DrainNode',
  ],
  [
    'whose Talos API hangs is destroyed after its drain',
    leaving(HUNG).marked('w', { drain: { ...blocked, left: [], budgets: [], endedAt: LATE } }),
    'OpenGate',
  ],
  [
    'whose Node is confirmed down is wiped with a warning',
    leaving({ nodeReady: false }),
    'ResetMachine: its Node is down',
  ],
  [
    'that dies while a budget holds its roll is destroyed with a warning',
    leaving(DEAD).requested('w', { outdated: true }).marked('w', { drain: blocked }),
    'OpenGate: its Node is down',
  ],
  [
    'whose Node is not Ready just after an outage of the control plane is drained',
    leaving({ nodeReady: false }).with({ availableSince: ago(10_000) }),
    'DrainNode',
  ],
  [
    'gets its whole drain time again after such an outage',
    leaving({ nodeReady: true })
      .with({ availableSince: ago(10_000) })
      .marked('w', { drain: blocked }),
    'DrainNode',
  ],
  [
    'is drained through an API server whose Talos API hangs',
    leaving({ nodeReady: true }).seen('a', {
      contact: 'unreachable',
      kubernetesReady: undefined,
      kubernetesServes: true,
    }),
    'DrainNode',
  ],
  [
    'is wiped without an API server if a user forces it',
    withoutApi(leaving({ nodeReady: true })).marked('w', { drainSkipAsked: word }),
    'ResetMachine: the removal was forced: bad disk',
  ],
  [
    'of a cluster that never had Kubernetes is wiped at once',
    withoutApi(leaving({})).with({ wasReady: false, bootstrappedAt: undefined }),
    'ResetMachine',
  ],
])('a leaving worker %s', (_, given, outcome) => {
  expect(outcomeOf(given)).toEqual([outcome]);
});

test('the drain of a worker whose Talos API hangs waits for its volumes', () => {
  expect(planCluster(leaving(HUNG).build()).steps).toMatchObject([
    { type: 'DrainNode', awaitsVolumes: true },
  ]);
});

const listed = (): SnapshotBuilder =>
  living(1)
    .set({ ...POOL, sourceKind: 'machines' })
    .bare('w', 'ready', { setId: 'w', ...LONG })
    .seen('w', HUNG);

test('a worker that its pool no longer lists is drained although its Talos API hangs', () => {
  expect(stepsOf(listed())).toEqual(['DrainNode w']);
});

test.each<[string, SnapshotBuilder]>([
  ['a Ready worker', leaving({ nodeReady: true })],
  ['a worker whose drain has run out of time', leaving({ nodeReady: true }).marked('w', { drain: blocked })],
  ['a worker that looks dead', leaving(DEAD)],
  ['a worker that its pool no longer lists', listed()],
])('without an API server, the removal of %s waits and names the command that forces it', (_, given) => {
  const { stuck, explain } = planCluster(withoutApi(given).build());
  expect(outcomeOf(given)).toEqual([]);
  expect(stuck).toContainEqual(
    expect.objectContaining({ name: 'w', waitsFor: 'KubernetesApi', forceable: true }),
  );
  expect(explain.waiting).toContainEqual(
    expect.objectContaining({
      on: 'w',
      cause: 'KubernetesApi',
      message: expect.stringContaining('quorate cluster machine force-delete demo w --reason WHY'),
    }),
  );
});

test('a short outage of the API server delays a removal, and does not list it as stuck', () => {
  const given = withoutApi(leaving({ nodeReady: true }), 10_000);
  expect([outcomeOf(given), planCluster(given.build()).stuck]).toEqual([[], []]);
});

test.each<[string, Partial<MachineFacts>, string]>([
  ['is drained while its Node is Ready', { nodeReady: true, kubernetesAnswers: true }, 'DrainNode'],
  ['is removed with a warning if its Node is down', { nodeReady: false }, 'RemoveMember: its Node is down'],
])('an unreachable control-plane machine %s', (_, facts, outcome) => {
  const given = living(3)
    .members(also('d'))
    .machine('d', 'down', silent(10 * MINUTE_MS, 'd'))
    .seen('d', facts)
    .leaving('d');
  expect(outcomeOf(given, 'd')).toEqual([outcome]);
});

test.each([
  [4, 'DrainNode'],
  [5, 'GiveUpDrain'],
])(
  '%d minutes after an outage of Quorate, a drain that passed its limit meanwhile takes the step %s',
  (minutes, expected) => {
    const history = { healthyAt: T0, resumedAt: ago(minutes * MINUTE_MS) };
    const drain = { ...blocked, budgets: [], blockedAt: undefined };
    expect(outcomeOf(leaving({}, { history, drain }))).toEqual([expected]);
  },
);

describe('a drain whose calls have failed for an hour', () => {
  const failed = { startedAt: T0, triedAt: ago(9_000), failedAt: ago(9_000), left: [] };

  test('is tried again, and names the command that forces the removal', () => {
    const given = leaving({}, { drain: { ...failed, failure: 'it does not answer' } });
    expect(outcomeOf(given)).toEqual(['DrainNode']);
    expect(planCluster(given.build()).stuck).toMatchObject([
      { waitsFor: 'KubernetesApi', forceable: true, action: expect.stringContaining('force-delete') },
    ]);
  });

  test('gives the pods their whole time once a call succeeds', () => {
    const drain = { ...failed, failedAt: ago(MINUTE_MS), left: ['shop/web'] };
    expect(outcomeOf(leaving({}, { drain }))).toEqual(['DrainNode']);
  });
});
