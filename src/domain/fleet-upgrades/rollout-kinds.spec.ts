/** What each kind of rollout decides, and says, in the same situation. */
import type { GivenCluster } from '../../../test/support/a-report';
import { planRollout, type GivenMember, type GivenRollout } from '../../../test/support/a-rollout';
import type { StoredMove } from '../planner/model/move-view';
import type { Condition } from '../shared/condition';
import type { MemberState } from './fleet-member';

const NOW = new Date('2026-06-01T12:00:00Z');
const HOUR = 60;
const ago = (minutes: number): Date => new Date(NOW.getTime() - minutes * 60_000);
const TOMORROW = ago(-24 * HOUR).toISOString();
const SATURDAYS = {
  days: ['sat'],
  start: '02:00',
  timeZone: 'UTC',
  durationSeconds: 3600,
  excludedDates: [],
} as const;

const lacks = (type: Condition['type'], reason: Condition['reason'], minutes = 1): Condition => ({
  type,
  status: 'False',
  reason,
  message: reason,
  lastTransitionTime: ago(minutes).toISOString(),
});
const move = (state: StoredMove['state'], to = 'new'): StoredMove => ({
  providerId: to,
  to,
  by: 'ann',
  reason: 'retired',
  at: ago(1).toISOString(),
  overridesWindow: false,
  state,
  ...(state === 'halted' && { message: 'no route' }),
});

const KINDS = ['versions', 'patch', 'config', 'drain', 'lostSite'] as const;
type Kind = (typeof KINDS)[number];

interface Sample {
  /** The stored fields of a rollout of this kind. */
  readonly stored: Partial<GivenRollout>;
  /** What it has changed of a cluster that is in progress, and of one that has finished. */
  readonly begun: Partial<GivenCluster>;
  readonly finished: Partial<GivenCluster>;
}

const UPGRADE = {
  begun: { talosVersion: '1.13.6', conditions: [lacks('TalosUpToDate', 'Upgrading')] },
  finished: { talosVersion: '1.13.6' },
};
const SAMPLES: Readonly<Record<Kind, Sample>> = {
  versions: { ...UPGRADE, stored: { talosVersion: '1.13.6' } },
  patch: { ...UPGRADE, stored: { talosVersion: '1.13.6', automatic: true } },
  config: {
    stored: { platformConfigId: 'next', automatic: true },
    begun: { conditions: [lacks('ConfigUpToDate', 'Applying')] },
    finished: {},
  },
  drain: {
    stored: { drain: { from: 'old', to: 'new' } },
    begun: { move: move('running') },
    finished: { move: move('done'), providers: ['new'] },
  },
  lostSite: {
    stored: { drain: { from: 'old', to: 'new', isLost: true }, overridesWindow: true },
    begun: { isRestoring: true },
    finished: { move: move('done'), providers: ['new'] },
  },
};

const READY: GivenCluster = {
  talosVersion: '1.13.5',
  kubernetesVersion: '1.36.3',
  state: 'Ready',
  isDeleting: false,
  isObserved: true,
  conditions: [],
  newestBackupId: 'b1',
  providers: ['old'],
};
const DEGRADED = { state: 'Degraded', conditions: [lacks('Ready', 'QuorumLost', 6)] };

interface Situation {
  readonly progress?: 'begun' | 'finished';
  readonly cluster?: Partial<GivenCluster>;
  readonly member?: Partial<GivenMember>;
  readonly run?: Partial<GivenRollout>;
}

const memberOf = (kind: Kind, name: string, state: MemberState, given: Situation = {}): GivenMember => ({
  clusterId: name,
  name: `acme/${name}`,
  state,
  message: '',
  cluster: {
    ...READY,
    ...(given.progress && { begunAt: ago(10).toISOString(), ...SAMPLES[kind][given.progress] }),
    ...given.cluster,
  },
  ...given.member,
});

const plan = (kind: Kind, members: GivenMember[], run: Partial<GivenRollout> = {}) =>
  planRollout(
    {
      stages: [],
      soakMs: 0,
      atOnce: 1,
      stopAfter: 1,
      forgiven: 0,
      state: 'Running',
      startedAt: ago(1),
      members,
      ...SAMPLES[kind].stored,
      ...run,
    },
    NOW,
  );

/** What becomes of a rollout's only cluster: `begins`, or its state and message. */
function outcomeOf(kind: Kind, state: MemberState, given: Situation): string {
  const member = memberOf(kind, 'a', state, given);
  const { begin, changes } = plan(kind, [member], given.run);
  const after = changes[0] ?? member;
  return begin.length > 0 ? 'begins' : [after.state, after.message].filter(Boolean).join(': ');
}

const byKind = (valueOf: (kind: Kind) => unknown): object =>
  Object.fromEntries(KINDS.map((kind) => [kind, valueOf(kind)]));

/** The result for each kind. `others` is that of the kinds which are not named. */
type Expected<T> = Partial<Record<Kind | 'others', T>>;
const inFull = <T>(expected: Expected<T>): object => byKind((kind) => expected[kind] ?? expected.others);

const BUSY = 'Waiting: another change has not finished';

test.each<[string, Situation, Expected<string>]>([
  ['is Ready', {}, { others: 'begins' }],
  ['is being deleted', { cluster: { isDeleting: true } }, { others: 'Skipped: the cluster was deleted' }],
  [
    'is paused',
    { cluster: { held: 'paused by ann' } },
    { others: 'Waiting: paused by ann', lostSite: 'begins' },
  ],
  [
    'is degraded',
    { cluster: DEGRADED },
    {
      others: 'Waiting: it is Degraded',
      drain: 'Waiting: a drain moves only Ready clusters, and this one is Degraded',
      config: 'begins',
      lostSite: 'begins',
    },
  ],
  [
    'has a spec that is not yet observed',
    { cluster: { isObserved: false } },
    { others: 'Waiting: its status is not current', lostSite: 'begins' },
  ],
  [
    'has a halted upgrade',
    { cluster: { conditions: [lacks('KubernetesUpToDate', 'ComponentTimedOut')] } },
    { others: 'begins', patch: BUSY, config: BUSY },
  ],
  [
    'has a locked machine',
    { cluster: { conditions: [lacks('KubernetesUpToDate', 'Locked')] } },
    { others: 'begins' },
  ],
  [
    'applies a config',
    { cluster: { conditions: [lacks('ConfigUpToDate', 'Applying')] } },
    { others: BUSY, lostSite: 'begins' },
  ],
  [
    'has applied a config for an hour',
    { cluster: { conditions: [lacks('ConfigUpToDate', 'Applying', HOUR)] } },
    { others: 'begins', config: BUSY },
  ],
  [
    'is outside its window in the last stage',
    { cluster: { timing: { window: SATURDAYS } } },
    { others: 'Waiting: not before 2026-06-06T02:00:00Z', config: 'begins', lostSite: 'begins' },
  ],
  [
    'was postponed',
    { cluster: { timing: { postponedUntil: TOMORROW } } },
    { others: 'begins', patch: 'Waiting: not before 2026-06-02T12:00:00Z' },
  ],
  [
    'is within its notice period',
    { cluster: { timing: { noticeUntil: TOMORROW } } },
    { others: 'begins', patch: 'Waiting: not before 2026-06-02T12:00:00Z' },
  ],
  [
    'has no backup',
    { cluster: { newestBackupId: undefined } },
    { others: 'begins', lostSite: 'Skipped: not restored: the cluster has no verified backup' },
  ],
  [
    'was refused, 15 minutes after the start',
    { member: { message: 'it may serve' }, run: { startedAt: ago(15) } },
    { others: 'begins', lostSite: 'Skipped: not restored: it may serve' },
  ],
  ['is in a frozen installation', { run: { isFrozen: true } }, { others: 'Waiting' }],
  [
    'is in an aborted rollout',
    { run: { state: 'Aborted' } },
    {
      others: 'Skipped: the upgrade had not started',
      config: 'Skipped: the cluster keeps its previous config',
      drain: 'Skipped: the move had not started',
      lostSite: 'Skipped: not restored: the rollout was paused, frozen or aborted',
    },
  ],
  [
    'got there by itself',
    { progress: 'finished' },
    {
      others: 'Done',
      config: 'begins',
      lostSite: 'Done: no restore was needed: it left the provider with all its data',
    },
  ],
  [
    'began by itself after it was found degraded',
    { progress: 'begun', member: { cause: 'Degraded', message: 'any words' } },
    {
      others: 'Skipped: the cluster was already degraded, and its tenant is upgrading it',
      config: BUSY,
      drain: 'Upgrading: the move is running',
      lostSite: 'Upgrading: restoring',
    },
  ],
  ['has a move that halted earlier', { cluster: { move: move('halted') } }, { others: 'begins' }],
  ['once moved to the source', { cluster: { move: move('done', 'old') } }, { others: 'begins' }],
  [
    'moves to a third provider',
    { cluster: { move: move('running', 'third') } },
    { others: 'begins', drain: 'Skipped: an operator has since moved the control plane to third' },
  ],
])('a waiting cluster that %s gets the outcome of each kind', (_, given, expected) => {
  expect(byKind((kind) => outcomeOf(kind, 'Waiting', given))).toEqual(inFull(expected));
});

test('a cluster that is no longer due a patch release is skipped', () => {
  expect(outcomeOf('patch', 'Waiting', { cluster: { isNotDue: true } })).toBe(
    'Skipped: the cluster no longer needs this release',
  );
});

test.each<Kind>(['versions', 'drain'])(
  'a rollout of %s that overrides windows waits neither for one nor for a config change',
  (kind) => {
    const cluster = { timing: { window: SATURDAYS }, conditions: [lacks('ConfigUpToDate', 'Applying')] };
    expect(outcomeOf(kind, 'Waiting', { cluster, run: { overridesWindow: true } })).toBe('begins');
  },
);

test('before the last stage, only a lost site begins with a cluster that is outside its window', () => {
  const closed = { cluster: { timing: { window: SATURDAYS } } };
  const first = (kind: Kind): unknown =>
    plan(kind, [memberOf(kind, 'a', 'Waiting', closed), memberOf(kind, 'b', 'Waiting')], { stages: ['1'] })
      .begin;
  expect(byKind(first)).toEqual(inFull({ others: ['b'], lostSite: ['a'] }));
});

const IN_PROGRESS = {
  others: 'Upgrading: Upgrading',
  config: 'Upgrading: Applying',
  drain: 'Upgrading: the move is running',
  lostSite: 'Upgrading: restoring',
};
const UNHEALTHY = 'Failed: unhealthy since the upgrade: QuorumLost';

test.each<[string, Situation, Expected<string>]>([
  ['is in progress', { progress: 'begun' }, IN_PROGRESS],
  ['has finished', { progress: 'finished' }, { others: 'Done', lostSite: 'Done: restored' }],
  [
    'is paused',
    { progress: 'begun', cluster: { held: 'paused by ann' } },
    { others: 'Upgrading: paused by ann' },
  ],
  [
    'shows no sign of the rollout',
    {},
    {
      others: 'Skipped: the tenant has since requested other versions',
      config: 'Done',
      drain: 'begins',
      lostSite: 'begins',
    },
  ],
  [
    'has rolled back or halted',
    {
      progress: 'finished',
      cluster: {
        conditions: [lacks('TalosUpToDate', 'RolledBack'), lacks('ConfigUpToDate', 'ConfigRolledBack')],
        move: move('halted'),
        providers: ['old'],
      },
    },
    {
      others: 'Failed: RolledBack',
      config: 'Failed: ConfigRolledBack',
      drain: 'Failed: no route',
      lostSite: 'begins',
    },
  ],
  [
    'has been degraded for 6 minutes',
    { progress: 'begun', cluster: DEGRADED },
    { ...IN_PROGRESS, others: UNHEALTHY, config: UNHEALTHY },
  ],
  [
    'is in a halted rollout',
    { progress: 'begun', run: { state: 'Halted' } },
    { ...IN_PROGRESS, config: 'Waiting: the rollout has halted' },
  ],
  [
    'is in an aborted rollout',
    { progress: 'begun', run: { state: 'Aborted' } },
    { ...IN_PROGRESS, config: 'Skipped: the cluster keeps its previous config' },
  ],
  [
    'is paused, in an aborted rollout',
    { progress: 'begun', cluster: { held: 'paused by ann' }, run: { state: 'Aborted' } },
    {
      others: 'Skipped: the cluster keeps the target versions, and finishes by itself',
      config: 'Skipped: the cluster keeps its previous config',
      drain: 'Skipped: the control plane keeps its move, and finishes by itself',
      lostSite: 'Upgrading: paused by ann',
    },
  ],
  [
    'has taken 6 hours, in an aborted rollout',
    { progress: 'begun', cluster: { begunAt: ago(6 * HOUR).toISOString() }, run: { state: 'Aborted' } },
    {
      ...IN_PROGRESS,
      patch: 'Skipped: the cluster keeps the target versions, and finishes by itself',
      config: 'Skipped: the cluster keeps its previous config',
    },
  ],
])('a begun cluster that %s gets the outcome of each kind', (_, given, expected) => {
  expect(byKind((kind) => outcomeOf(kind, 'Upgrading', given))).toEqual(inFull(expected));
});

test.each<[string, number, Partial<GivenCluster>, Kind[]]>([
  ['an hour later', HOUR, {}, ['versions', 'patch', 'config', 'drain']],
  ['a day later', 24 * HOUR, {}, ['versions', 'drain']],
  ["after its tenant's own change", HOUR, { hasChanged: true }, ['versions', 'patch', 'drain']],
  ['with other versions', HOUR, { talosVersion: '1.13.7' }, ['config', 'drain']],
])('a finished cluster that degrades %s fails only in some kinds', (_, minutes, cluster, failsIn) => {
  const given = {
    progress: 'finished',
    cluster: { ...DEGRADED, ...cluster },
    member: { endedAt: ago(minutes) },
  } as const;
  expect(byKind((kind) => outcomeOf(kind, 'Done', given))).toEqual(
    byKind((kind) => (failsIn.includes(kind) ? UNHEALTHY : 'Done')),
  );
});

test.each<[string, Partial<GivenCluster>, Kind[]]>([
  ['makes progress', {}, []],
  ['is paused', { held: 'paused by ann' }, [...KINDS]],
  ['was changed by its tenant', { hasChanged: true }, ['versions', 'patch', 'config']],
  ['is scaling', { state: 'Scaling' }, ['versions', 'patch']],
  ['has taken an hour', { begunAt: ago(HOUR).toISOString() }, ['config']],
  ['has taken 6 hours', { begunAt: ago(6 * HOUR).toISOString() }, ['patch', 'config']],
  [
    'has a move that has waited for 29 minutes',
    { move: move('waiting'), begunAt: ago(29).toISOString() },
    [],
  ],
  [
    'has a move that has waited for 30 minutes',
    { move: move('waiting'), begunAt: ago(30).toISOString() },
    ['drain', 'lostSite'],
  ],
])('a begun cluster that %s makes room only in the kinds that park it', (_, cluster, parkedIn) => {
  const makesRoom = (kind: Kind): boolean =>
    plan(kind, [
      memberOf(kind, 'a', 'Upgrading', { progress: 'begun', cluster }),
      memberOf(kind, 'b', 'Waiting'),
    ]).begin.includes('b');
  expect(KINDS.filter(makesRoom)).toEqual(parkedIn);
});

test('the progress has the verb of each kind, and counts skipped clusters', () => {
  const progress = (kind: Kind): string =>
    plan(kind, [
      memberOf(kind, 'a', 'Done', { progress: 'finished' }),
      memberOf(kind, 'b', 'Skipped'),
      memberOf(kind, 'c', 'Waiting'),
    ]).message;
  expect(byKind(progress)).toEqual(
    inFull({
      others: 'stage 1 of 1: 1 of 3 clusters upgraded, 1 skipped (other reason: 1)',
      drain: 'stage 1 of 1: 1 of 3 clusters moved, 1 skipped (other reason: 1)',
      config: 'stage 1 of 1: 1 of 3 clusters reconfigured, 1 skipped (other reason: 1)',
      lostSite: '1 of 3 clusters restored, 1 skipped (other reason: 1)',
    }),
  );
});

test.each<[string, Kind, MemberState, Partial<GivenCluster>, string]>([
  ['a finished move left a machine at the source', 'drain', 'Waiting', { move: move('done') }, 'begins'],
  [
    'its move ended with a machine at the source',
    'drain',
    'Upgrading',
    { move: move('done') },
    'Failed: the control plane still has machines at old',
  ],
  [
    'a finished move left a machine at the lost site',
    'lostSite',
    'Waiting',
    { move: move('done') },
    'begins',
  ],
  [
    'it has left the lost site, and is down',
    'lostSite',
    'Waiting',
    { providers: ['new'], isDown: true },
    'begins',
  ],
  [
    'its successor supplies nothing',
    'lostSite',
    'Upgrading',
    { isRestoring: true, move: move('halted') },
    'Upgrading: restoring; no route; repeat the declaration with another provider',
  ],
  [
    'a survivor could not be shut down',
    'lostSite',
    'Upgrading',
    { providers: ['new'], move: { ...move('halted'), leftRunning: ['cp-1'] } },
    'Failed: cp-1 could not be shut down, and may still run at the lost site: stop it there',
  ],
])('a cluster is not done if %s', (_, kind, state, cluster, outcome) => {
  expect(outcomeOf(kind, state, { cluster })).toBe(outcome);
});

test("a move that its tenant's own fault halted does not halt the drain", () => {
  const halted = (move: StoredMove): unknown =>
    plan('drain', [
      memberOf('drain', 'a', 'Upgrading', { cluster: { move } }),
      memberOf('drain', 'b', 'Waiting'),
    ]).state;
  expect([halted(move('halted')), halted({ ...move('halted'), isTenantCause: true })]).toEqual([
    'Halted',
    'Running',
  ]);
});

test('a cluster that was found degraded loses that cause when it is Ready again, whatever its message', () => {
  const [found] = plan('versions', [memberOf('versions', 'a', 'Waiting', { cluster: DEGRADED })]).changes;
  const member = { cause: found?.cause, message: '' };
  const { begin, changes } = plan('versions', [memberOf('versions', 'a', 'Waiting', { member })]);
  expect([found?.cause, begin, changes.map(({ cause }) => cause)]).toEqual(['Degraded', ['a'], [undefined]]);
});

test('a held cluster does not begin, even if the words for its hold are empty', () => {
  expect(outcomeOf('versions', 'Waiting', { cluster: { held: '' } })).toBe('Waiting');
});

test('a cluster that needed no restore is counted as such, whatever its message', () => {
  const member = { cause: 'NoRestoreNeeded', message: 'any words' } as const;
  expect(plan('lostSite', [memberOf('lostSite', 'a', 'Done', { member })]).message).toContain(
    '1 needed no restore',
  );
});
