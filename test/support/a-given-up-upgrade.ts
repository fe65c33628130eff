/** Snapshots of a control plane that wants another Talos release than it runs. */
import type { ClusterView } from '../../src/domain/planner/model/cluster-snapshot';
import type { SentUpgrade } from '../../src/domain/planner/model/stored/machine-upgrade';
import { MINUTE_MS } from '../../src/domain/shared/units';
import { A_SPEC, T0, type SnapshotBuilder } from './a-cluster';
import { ago, healthy, LATE, living } from './a-running-control-plane';
import { withFailedRelease } from './a-failed-change';

export const GOOD = A_SPEC.talosVersion;
export const BAD = '1.13.10';

export const wanting = (replicas: number, spec: Partial<ClusterView['spec']> = {}): SnapshotBuilder =>
  living(replicas).with({
    spec: { ...A_SPEC, talosVersion: BAD, ...spec },
    bootstrapManifests: { talosVersion: GOOD, kubernetesVersion: A_SPEC.kubernetesVersion, at: T0, kept: [] },
    maintenance: { requested: 0, settled: 0, provenTalos: GOOD },
    backup: { failures: 0, newest: { id: 'b1', takenAt: LATE } },
    hiddenNodes: true,
    takesBackSince: T0,
  });

export const ABORT = {
  kind: 'aborted',
  by: 'token:ann',
  at: ago(MINUTE_MS),
  reason: 'wrong version',
  talosVersion: BAD,
  kubernetesVersion: A_SPEC.kubernetesVersion,
} as const;

export const TIMED_OUT: SentUpgrade = {
  kind: 'upgrade',
  target: BAD,
  from: GOOD,
  bootId: 'boot',
  sentAt: ago(20 * MINUTE_MS),
  failure: 'UpgradeTimedOut',
};

/** The member has started the bad release, whose API server does not start. Its etcd member works. */
export const breakMember = (
  given: SnapshotBuilder,
  name: string,
  upgrade: Partial<SentUpgrade> = {},
): SnapshotBuilder =>
  given
    .seen(name, {
      talosVersion: upgrade.target ?? BAD,
      bootId: 'second',
      ready: false,
      kubernetesReady: false,
    })
    .marked(name, {
      upgrade: { ...TIMED_OUT, ...upgrade },
      history: { ...healthy, memberId: name, unhealthySince: ago(19 * MINUTE_MS) },
    });

export const INSTALLED = {
  bootId: 'boot',
  version: BAD,
  startedAt: ago(10 * MINUTE_MS),
  state: 'finished',
} as const;

/** The release has broken member `a`, whose other boot slot is unknown, and has halted. */
export const stranded = (replicas: number): SnapshotBuilder =>
  breakMember(wanting(replicas, { features: { ...A_SPEC.features, backupIntervalSeconds: 3600 } }), 'a', {
    from: undefined,
  })
    .with({ ...withFailedRelease(HALT), workingRelease: GOOD })
    .marked('a', { power: { askedAt: LATE }, repair: { action: 'PowerCycle', at: ago(6 * MINUTE_MS) } });

export const HALT = { talosVersion: BAD, workingVersion: GOOD, at: TIMED_OUT.sentAt };

/** Records `x` as the successor of `a`. */
export const RECORDED = withFailedRelease({
  ...HALT,
  replacement: { oldRequestId: 'request-a', requestId: 'request-x' },
});

export const withSpare = (given: SnapshotBuilder): SnapshotBuilder =>
  given.with(RECORDED).machine('x', 'maintenance', { firstSeenAt: ago(MINUTE_MS) });
