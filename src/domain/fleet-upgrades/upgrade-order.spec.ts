/** A tenant has an early, a normal and a late cluster, and a second tenant has no order. */
import { memberOf, type GivenCluster } from '../../../test/support/a-report';
import { planRollout, type GivenMember, type GivenRollout } from '../../../test/support/a-rollout';
import type { Condition } from '../shared/condition';
import { DAY_MS, HOUR_MS } from '../shared/units';
import { listNewlyHeld } from './apply-order';
import type { FleetUpgradePlan } from './plan-fleet-upgrade';
import { arrangeInOrder } from './preview-order';

const NOW = new Date('2026-06-01T12:00:00Z');
const at = (ms: number): Date => new Date(NOW.getTime() + ms);
const iso = (ms: number): string => at(ms).toISOString();

const OLD: GivenCluster = {
  talosVersion: '1.13.5',
  kubernetesVersion: '1.36.3',
  state: 'Ready',
  conditions: [],
};
const NEW = { talosVersion: '1.13.6' };
const lacks = (type: Condition['type'], reason: Condition['reason'], ms: number): Condition[] => [
  { type, status: 'False', reason, message: reason, lastTransitionTime: iso(-ms) },
];
const BROKEN = { ...NEW, conditions: lacks('TalosUpToDate', 'RolledBack', HOUR_MS) };

const member = (
  name: string,
  cluster: Partial<GivenCluster>,
  more: Partial<GivenMember> = {},
): GivenMember => ({
  clusterId: name,
  name,
  state: 'Waiting',
  message: '',
  cluster: { ...OLD, ...cluster },
  ...more,
});
const dev = (cluster: Partial<GivenCluster> = {}, more: Partial<GivenMember> = {}): GivenMember =>
  member('acme/dev', { order: 'early', ...cluster }, more);
const staging = (cluster: Partial<GivenCluster> = {}, more: Partial<GivenMember> = {}): GivenMember =>
  member('acme/staging', cluster, more);
const prod = (cluster: Partial<GivenCluster> = {}, more: Partial<GivenMember> = {}): GivenMember =>
  member('acme/prod', { order: 'late', ...cluster }, more);
const done = (ms: number) => ({ state: 'Done', endedAt: at(-ms) }) as const;
const FAILED = { state: 'Failed', endedAt: at(-HOUR_MS), isTenantFailure: true } as const;
const ABORTED = { state: 'Skipped', cause: 'Aborted', endedAt: at(-1) } as const;
const UPGRADING = { ...NEW, conditions: lacks('TalosUpToDate', 'Upgrading', 1) };
const STOPPED = { ...NEW, conditions: lacks('TalosUpToDate', 'Aborted', 1) };
const PAUSED = { held: 'paused' };

const plan = (members: GivenMember[], more: Partial<GivenRollout> = {}, now = NOW): FleetUpgradePlan =>
  planRollout(
    {
      stages: [],
      soakMs: HOUR_MS,
      atOnce: 20,
      stopAfter: 1,
      forgiven: 0,
      state: 'Running',
      automatic: true,
      ...(more.platformConfigId === undefined && NEW),
      members,
      ...more,
    },
    now,
  );
const waitOf = ({ changes }: FleetUpgradePlan, name = 'acme/prod') =>
  changes.find(({ clusterId }) => clusterId === name)?.orderWait;

describe.each<[string, Partial<GivenRollout>]>([
  ['an automatic patch', {}],
  ["an operator's upgrade", { automatic: false }],
  ['a platform config', { platformConfigId: 'next' }],
])('%s', (_, kind) => {
  test.each<[string, GivenMember[], string[]]>([
    ['begins on dev alone', [prod(), staging(), dev()], ['acme/dev']],
    ['waits while dev soaks', [prod(), staging(), dev(NEW, done(HOUR_MS - 1))], []],
    ['then begins on staging alone', [prod(), staging(), dev(NEW, done(HOUR_MS))], ['acme/staging']],
    ['then on prod', [prod(), staging(NEW, done(HOUR_MS)), dev(NEW, done(DAY_MS))], ['acme/prod']],
    ['waits for a dev that is paused', [prod(), dev(PAUSED)], []],
    [
      'waits for a dev whose status is stale',
      [prod(), dev({ ...NEW, isObserved: false }, done(2 * DAY_MS))],
      [],
    ],
    ['waits for no dev with a lifetime', [prod(), dev({ ...PAUSED, hasLifetime: true })], ['acme/prod']],
    [
      'waits for no failed dev with a lifetime',
      [prod(), dev({ ...BROKEN, hasLifetime: true }, FAILED)],
      ['acme/prod'],
    ],
    [
      'waits for no dev that is being deleted',
      [prod(), dev({ ...BROKEN, isDeleting: true }, FAILED)],
      ['acme/prod'],
    ],
    [
      'waits for no dev that it skips',
      [prod(), dev({}, { state: 'Skipped', cause: 'NoBackup' })],
      ['acme/prod'],
    ],
    [
      'waits for no cluster of another tenant',
      [prod(), member('acme-2/dev', { ...PAUSED, order: 'early' })],
      ['acme/prod'],
    ],
  ])('%s', (_title, members, begin) => {
    expect(plan(members, kind).begin).toEqual(begin);
  });

  test("takes another tenant's cluster as the canary while dev is paused, and a late one only if there is no other", () => {
    const first = { ...kind, stages: ['1'] };
    const late = member('solo/prod', { order: 'late' });
    expect(plan([prod(), dev(PAUSED), late, member('other/a', {})], first).begin).toEqual(['other/a']);
    expect(plan([prod(), dev(PAUSED), late], first).begin).toEqual(['solo/prod']);
  });

  test("gives an early cluster no precedence over another tenant's", () => {
    expect(plan([member('other/a', {}), dev()], { ...kind, atOnce: 1 }).begin).toEqual(['other/a']);
  });
});

test.each<[string, Partial<GivenRollout>]>([
  ['an upgrade that overrides windows', { automatic: false, overridesWindow: true }],
  ['a drain', { automatic: false, drain: { from: 'old', to: 'new' } }],
  ['a conversion', { automatic: false, converts: true }],
])('%s has no order', (_, kind) => {
  expect(plan([prod(), dev(PAUSED)], kind).begin).toEqual(['acme/prod']);
});

describe('an earlier cluster that has not failed', () => {
  const first = plan([prod(), staging(), dev(PAUSED)]);
  const orderWait = waitOf(first);

  test('holds a normal cluster for 10 days and a late one for 20, and the message says so', () => {
    expect(waitOf(first, 'acme/staging')?.hold).toEqual({
      cause: 'unfinished',
      earlierId: 'acme/dev',
      until: iso(10 * DAY_MS),
    });
    expect(first.changes[0]?.message).toMatch(/earlier cluster acme\/staging to finish, until 2026-06-21/);
    expect(first.message).toMatch(/2 clusters wait for earlier ones/);
    const members = [prod({}, { orderWait }), dev(PAUSED)];
    expect(plan(members, {}, at(20 * DAY_MS - 1)).begin).toEqual([]);
    expect(plan(members, {}, at(20 * DAY_MS)).begin).toEqual(['acme/prod']);
  });

  test('is no failure while it upgrades after an operator has aborted a rollout before its turn', () => {
    const { cluster, ...skipped } = dev({ ...UPGRADING, isStartedByTenant: true }, ABORTED);
    const others = [
      { rollout: { kind: 'patch', versions: NEW }, member: { ...skipped, cluster: memberOf(cluster!, NOW) } },
    ] as const;
    const members = [prod(), dev(UPGRADING, { state: 'Upgrading' })];
    expect(waitOf(plan(members, { others }))?.hold?.cause).toBe('unfinished');
  });

  test('does not hold it again while it waits for its window after the deadline', () => {
    const passed = plan([prod(PAUSED, { orderWait }), dev(PAUSED)], {}, at(20 * DAY_MS));
    expect(plan([prod({}, { orderWait: waitOf(passed) }), dev(PAUSED)], {}, at(21 * DAY_MS)).begin).toEqual([
      'acme/prod',
    ]);
  });

  test.each<[string, Partial<GivenRollout>]>([
    ['pause', { state: 'Paused' }],
    ['freeze', { isFrozen: true }],
  ])('holds it for the full time again after a long %s', (_, stop) => {
    const stopped = plan([prod({}, { orderWait }), dev()], stop, at(DAY_MS));
    const resumed = plan([prod({}, { orderWait: waitOf(stopped) }), dev()], {}, at(30 * DAY_MS));
    expect([resumed.begin, waitOf(resumed)?.deadline]).toEqual([['acme/dev'], iso(50 * DAY_MS)]);
  });

  test('causes no further write while nothing changes', () => {
    const stored = [prod(), staging(), dev(PAUSED)].map((one, index) => ({
      ...one,
      ...JSON.parse(JSON.stringify(first.changes[index])),
    }));
    expect(plan(stored, {}, at(HOUR_MS)).changes).toEqual([]);
  });
});

describe('an earlier cluster that has failed', () => {
  const HELD = { hold: { cause: 'failed', earlierId: 'acme/dev', failedAt: expect.any(String) } };

  test.each<[string, GivenMember]>([
    ['is broken', dev(BROKEN, FAILED)],
    ['was set back', dev({}, FAILED)],
    ['has no current status', dev({ ...NEW, isObserved: false }, FAILED)],
    ['was rolled back by its tenant after it was done', dev({}, done(HOUR_MS))],
    ['was aborted by its tenant', dev(UPGRADING, ABORTED)],
    ['was upgraded and aborted by its tenant', dev({ ...STOPPED, isStartedByTenant: true }, ABORTED)],
    ['broke after an abort', dev({ ...BROKEN, isStartedByTenant: true }, ABORTED)],
  ])('and %s holds later ones past every deadline, and an automatic rollout stays open', (_, earlier) => {
    const result = plan([prod({}, { orderWait: { deadline: iso(-DAY_MS) } }), earlier], {}, at(400 * DAY_MS));
    expect([result.begin, result.isOver, waitOf(result)]).toEqual([[], false, HELD]);
  });

  test('is reported once', () => {
    const { changes } = plan([prod(), dev(BROKEN, FAILED)]);
    const { cluster: _, ...waiting } = prod();
    expect(listNewlyHeld([waiting], changes)).toEqual(['acme/prod']);
    expect(listNewlyHeld([{ ...waiting, orderWait: changes[0]?.orderWait }], changes)).toEqual([]);
  });

  test('holds them until it has worked for the soak time, also if its status is stale for a moment', () => {
    const orderWait = waitOf(plan([prod(), dev(NEW, FAILED)]));
    expect(orderWait?.hold).toEqual({ cause: 'soaking', earlierId: 'acme/dev', until: iso(HOUR_MS) });
    const later = (earlier: Partial<GivenCluster>, ms: number): FleetUpgradePlan =>
      plan([prod({}, { orderWait }), dev(earlier, FAILED)], {}, at(ms));
    expect(waitOf(later({ ...NEW, isObserved: false }, 1))).toEqual(orderWait);
    expect(waitOf(later(BROKEN, 1))).toEqual(HELD);
    expect(later(NEW, HOUR_MS).begin).toEqual(['acme/prod']);
  });

  test('holds no released cluster, which still waits for staging and for later failures', () => {
    const released = prod({ releasedAt: iso(0) });
    expect(plan([released, dev(BROKEN, FAILED)]).begin).toEqual(['acme/prod']);
    expect(waitOf(plan([released, staging(), dev(BROKEN, FAILED)]))?.hold?.earlierId).toBe('acme/staging');
    expect(waitOf(plan([released, dev(BROKEN, { ...FAILED, endedAt: at(1) })]))).toEqual(HELD);
  });

  test('holds them in a later rollout of the same change', () => {
    const { cluster, ...failed } = dev(BROKEN, FAILED);
    const others = [
      { rollout: { kind: 'patch', versions: NEW }, member: { ...failed, cluster: memberOf(cluster!, NOW) } },
    ] as const;
    expect(waitOf(plan([prod()], { others }))).toEqual(HELD);
  });

  test("ends an operator's rollout once nothing else is left, but not while it has halted", () => {
    const members = [prod(), staging(), dev(BROKEN, FAILED)];
    const operators = { automatic: false };
    expect(plan([...members, member('other/a', {})], operators)).toMatchObject({
      isOver: false,
      begin: ['other/a'],
    });
    expect(plan(members, operators)).toMatchObject({
      state: 'Succeeded',
      message: '0 of 3 clusters upgraded, 2 skipped (held by an earlier cluster: 2), 1 failed',
    });
    const halted = plan([prod(), dev(BROKEN, { ...FAILED, isTenantFailure: false })], operators);
    expect([halted.state, halted.changes[0]?.state]).toEqual(['Halted', 'Waiting']);
  });
});

test("an operator's rollout stays open for a cluster that waits only for a soak", () => {
  expect(plan([prod(), dev(NEW, done(1))], { automatic: false })).toMatchObject({
    state: 'Running',
    begin: [],
  });
});

test("a preview puts each tenant's clusters in order, and moves no other tenant's back", () => {
  const listed = ([name, upgradeOrder = 'normal']: string[]) => ({
    name: name!,
    upgradeOrder: upgradeOrder as 'normal',
    hasLifetime: false,
  });
  const clusters = [['acme/prod', 'late'], ['other/a'], ['acme/staging'], ['acme/dev', 'early'], ['other/b']];
  expect(arrangeInOrder(clusters.map(listed)).map(({ name, waitsFor }) => [name, waitsFor])).toEqual([
    ['acme/dev', undefined],
    ['other/a', undefined],
    ['acme/staging', 'acme/dev'],
    ['other/b', undefined],
    ['acme/prod', 'acme/staging'],
  ]);
});

test.each(['Outdated', 'OutsideWindow', 'Paused'] as const)(
  'dev is not done while its kube-proxy waits as %s',
  (reason) => {
    const conditions = lacks('BootstrapManifestsUpToDate', reason, HOUR_MS);
    const result = plan([prod(), dev({ ...NEW, conditions }, { state: 'Upgrading' })]);
    expect(waitOf(result)?.hold?.cause).toBe('unfinished');
  },
);
