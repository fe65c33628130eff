/** Tests what a rotation does beside the CAs: bootstrap tokens, renewals, the order of trustd's token, and the chain. */
import { aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import type { NodeCredentialSync } from '../../rotation/credential-record';
import { planCluster } from '../plan-cluster';
import type { CaRotationView } from '../model/stored/secrets';
import type { RestoreView } from '../model/stored/backups';

const MINUTE = 60_000;
const NOW = 10 * MINUTE;
const asked = { by: 'ada', at: T0, reason: 'theft', restart: { since: T0, triedAt: T0, done: true } };
const scope = { trustdToken: false, discoveryIdentity: false };

const cluster = (nodes?: NodeCredentialSync): SnapshotBuilder =>
  aCluster(3)
    .at(later(NOW))
    .with({
      wasReady: true,
      bootstrappedAt: T0,
      credentials: { crossSignedFrom: 1, ...(nodes && { nodes }) },
    })
    .set({ id: 'workers', name: 'workers', role: 'worker', replicas: 2 })
    .machine('a', 'ready')
    .machine('b', 'ready')
    .machine('c', 'ready')
    .machine('v', 'ready', { setId: 'workers' })
    .machine('w', 'ready', { setId: 'workers' });

const rotating = (
  turnsLeft: number,
  nodes?: NodeCredentialSync,
  more: Partial<CaRotationView> = {},
): SnapshotBuilder => cluster(nodes).with({ caRotation: { ...asked, scope, turnsLeft, ...more } });

/** Attempts from `since` until `at`, in seconds before now. */
const synced = (since: number, at: number, more: Partial<NodeCredentialSync> = {}): NodeCredentialSync => ({
  renewals: 'blocked',
  bootstrappedAt: T0.toISOString(),
  since: later(NOW - since * 1000).toISOString(),
  at: later(NOW - at * 1000).toISOString(),
  ...more,
});
const BLOCKED = synced(60, 40);
const ALLOWED = synced(60, 60, { renewals: 'allowed' });
const failure = 'denied';

const stepsOf = (given: SnapshotBuilder): string[] =>
  planCluster(given.build()).steps.flatMap((one) => {
    const isOfRotation = /CaRotation|Authorities|Switched|EndRestore/.test(one.type);
    return one.type === 'SyncNodeCredentials' ? one.renewals : isOfRotation ? one.type : [];
  });

it.each([
  ['stay until the first phase', rotating(3), ['TurnAuthorities']],
  ['stay while a worker has the old token', rotating(2).marked('w', { configHash: 'old' }), []],
  ['stay during the grace period', rotating(2, undefined, { issueAfter: later(2 * NOW) }), []],
  ['end before the new CA signs', rotating(2), ['blocked']],
  ['end again in a second rotation', rotating(2, ALLOWED), ['blocked']],
  ['hold the switch while API servers have the token cached', rotating(2, synced(5, 5)), []],
  ['get a second pass after that', rotating(2, synced(13, 13)), ['blocked']],
  ['then let the new CA sign', rotating(2, BLOCKED), ['TurnAuthorities']],
  ['are not tried again at once after a failure', rotating(2, synced(5, 5, { failure })), []],
  ['hold the switch while they fail', rotating(2, synced(60, 40, { failure })), ['blocked']],
  ['hold it for at most 5 minutes', rotating(2, synced(310, 5, { failure })), ['TurnAuthorities']],
  [
    'stay ended while an API server accepts the old CA',
    rotating(0, BLOCKED).marked('b', { configHash: 'old' }),
    [],
  ],
  ['allow renewals before the rotation ends', rotating(0, BLOCKED), ['allowed']],
  ['then let it end', rotating(0, ALLOWED), ['EndCaRotation']],
  [
    'never let it end without renewals',
    rotating(0, { ...synced(900, 5, { failure }), renewals: 'allowed' }),
    [],
  ],
  ['are left alone after a rotation', cluster(ALLOWED), []],
  [
    'are left alone by a rotation that an earlier release began',
    cluster().with({ caRotation: { ...asked, turnsLeft: 2 } }),
    ['TurnAuthorities'],
  ],
])("old nodes' credentials %s", (_what, given, steps) => {
  expect(stepsOf(given)).toEqual(steps);
});

describe('a restore', () => {
  const bootstrappedAt = later(MINUTE);
  const restored = (given: SnapshotBuilder, clusterId = given.build().cluster.id): SnapshotBuilder => {
    const restore: RestoreView = {
      ...asked,
      backupId: 'b',
      clusterId,
      takenAt: T0,
      begunAt: T0,
      formerNodes: [],
    };
    return given.with({ restore, bootstrappedAt });
  };
  const again = { ...ALLOWED, bootstrappedAt: bootstrappedAt.toISOString() };

  it.each([
    ['of a cluster that was never rotated touches no token', restored(cluster()), ['EndRestore']],
    ["from another cluster's backup ends that one's tokens first", restored(cluster(), 'other'), ['allowed']],
    ['after a rotation ends the old tokens first', restored(cluster(ALLOWED)), ['allowed']],
    ['then ends', restored(cluster(again)), ['EndRestore']],
    [
      'also ends if that failed',
      restored(
        cluster({
          ...again,
          ...synced(1, 1),
          renewals: 'allowed',
          bootstrappedAt: again.bootstrappedAt,
          failure,
        }),
      ),
      ['EndRestore'],
    ],
    [
      'during the switch blocks renewals again, and holds the rotation',
      restored(rotating(1, BLOCKED)),
      ['blocked'],
    ],
  ])('%s', (_what, given, steps) => {
    expect(stepsOf(given)).toEqual(steps);
  });
});

describe("with a new trustd token, the control plane's old one", () => {
  const given = (): SnapshotBuilder => rotating(2, undefined, { scope: { ...scope, trustdToken: true } });
  const rebooted = (builder: SnapshotBuilder): SnapshotBuilder =>
    builder
      .marked('v', { facts: { contact: 'unreachable', nodeReady: true } })
      .marked('v', { configChange: { hash: 'next', sentAt: T0, baseline: { passing: [], components: {} } } });

  it.each([
    ['goes once all workers have the new one', given(), ['RecordWorkersSwitched']],
    ['stays for a worker with an older config', given().marked('w', { configHash: 'old' }), []],
    ['stays for a worker that is starting with it', given().marked('w', { keepsRetiring: true }), []],
    [
      'does not stay for a worker that has rebooted with the new one',
      rebooted(given()),
      ['RecordWorkersSwitched'],
    ],
  ])('%s', (_what, builder, steps) => {
    expect(stepsOf(builder)).toEqual(steps);
  });

  it('does not let that worker hold up the rest of its pool', () => {
    const { steps } = planCluster(rebooted(given()).marked('w', { configHash: 'old' }).build());
    expect(steps).toContainEqual(expect.objectContaining({ type: 'ApplyConfig', target: 'w' }));
  });
});

describe('the switch', () => {
  const given = (isNewest: boolean, configAppliedAt: Date): SnapshotBuilder =>
    ['a', 'b', 'c'].reduce(
      (builder, name) =>
        builder
          .seen(name, { servingChain: { names: [], isNewest: isNewest || name !== 'b' } })
          .marked(name, { configAppliedAt }),
      rotating(2, BLOCKED).with({ mayServeChain: true }),
    );

  it('waits until every member has a chain of the new CA', () => {
    expect([true, false].map((isNewest) => stepsOf(given(isNewest, later(NOW - MINUTE))))).toEqual([
      ['TurnAuthorities'],
      [],
    ]);
  });

  it('goes on after 5 minutes without one, and names the member', () => {
    expect(planCluster(given(false, T0).build()).steps).toContainEqual(
      expect.objectContaining({ type: 'TurnAuthorities', chainless: ['b'] }),
    );
  });

  it('waits while a member has the old discovery identity', () => {
    expect(stepsOf(rotating(2, BLOCKED).seen('b', { hasRetiringIdentity: true }))).toEqual([]);
  });
});

it.each([
  ['1.14.7', '1.14.7', true],
  ['1.14.7', '1.13.9', false],
  ['1.13.9', '1.13.9', false],
])(
  'with Talos %s in the template and %s on a worker, the trustd token is replaced: %s',
  (wanted, running, trustdToken) => {
    const base = cluster().build();
    const snapshot = {
      ...base,
      cluster: { ...base.cluster, caRotation: asked, spec: { ...base.cluster.spec, talosVersion: wanted } },
      machines: base.machines.map((m) => ({
        ...m,
        facts: {
          contact: 'configured' as const,
          ...m.facts,
          talosVersion: m.hostname === 'w' ? running : wanted,
        },
      })),
    };
    expect(planCluster(snapshot).steps).toContainEqual(
      expect.objectContaining({
        type: 'BeginCaRotation',
        scope: expect.objectContaining({ trustdToken, discoveryIdentity: false }),
      }),
    );
  },
);
