import { A_SPEC, T0, type SnapshotBuilder } from '../../../../../test/support/a-cluster';
import { withFailedRelease } from '../../../../../test/support/a-failed-change';
import { LATE, living } from '../../../../../test/support/a-running-control-plane';
import { lastWorkingRelease, prefersTarget } from './working-release';
import { canTakeOver } from '../../../backups/can-take-over';

const RUNNING = A_SPEC.talosVersion;
const TARGET = '1.13.10';
const CRASHING = { staticPodSpecs: { 'kube-scheduler': 'spec' }, staticPods: { 'kube-scheduler': false } };
const REPLACING = { upgradeReplacement: { state: 'running', target: TARGET, at: T0 } } as const;
const PAUSED = {
  kind: 'paused',
  by: 'ann',
  at: T0,
  reason: '',
  talosVersion: TARGET,
  kubernetesVersion: A_SPEC.kubernetesVersion,
} as const;
const FAILED = withFailedRelease({ talosVersion: TARGET, workingVersion: RUNNING });

const awaiting = (replicas: number, provenTalos?: string): SnapshotBuilder =>
  living(replicas).with({
    spec: { ...A_SPEC, talosVersion: TARGET },
    maintenance: { requested: 0, settled: 0, ...(provenTalos && { provenTalos }) },
  });
const lost = (provenTalos?: string): SnapshotBuilder =>
  awaiting(1, provenTalos).marked('a', { facts: { contact: 'unreachable' } });

const repairing = (attempt: number): SnapshotBuilder =>
  awaiting(3, RUNNING).remediated({ hostname: 'c', attempt });
const crashing = (history: object = {}): SnapshotBuilder =>
  awaiting(1, RUNNING)
    .seen('a', { ...CRASHING, ready: false })
    .marked('a', { history: { healthyAt: T0, memberId: 'a', unhealthySince: T0, ...history } });

const CASES: [string, SnapshotBuilder, string | undefined][] = [
  ["the members run the template's release", living(3), undefined],
  ['no member has been upgraded', awaiting(3), RUNNING],
  ['one member works with the new release', awaiting(3).seen('b', { talosVersion: TARGET }), undefined],
  [
    'the upgraded member has no scheduler',
    awaiting(3).seen('b', { talosVersion: TARGET, ...CRASHING }),
    RUNNING,
  ],
  ['an upgrade replaces the only machine', awaiting(1).marked('a', REPLACING), undefined],
  ['that upgrade has halted', awaiting(1).marked('a', REPLACING).with(FAILED), RUNNING],
  [
    'that upgrade is a retry',
    awaiting(1)
      .marked('a', REPLACING)
      .with({ ...FAILED, upgradeRetriedAt: new Date(T0.getTime() + 1) }),
    undefined,
  ],
  ['no member answers', lost(RUNNING), RUNNING],
  ['two new machines have failed in a repair', repairing(3), undefined],
  ['one new machine has failed in a repair', repairing(2), RUNNING],
  ["two have failed, and so has the template's release", repairing(3).with(FAILED), RUNNING],
  ['no member has had a scheduler for long', crashing(), undefined],
  ['those members await a paused upgrade', crashing().with({ upgradeHold: PAUSED }), RUNNING],
  ['those members are overloaded', crashing({ overloadedAt: LATE }), RUNNING],
  ['the cluster has never worked', lost(), undefined],
  ['the last working release is two minor versions old', lost('1.11.6'), undefined],
];

test.each(
  CASES.map(([when, given, version]) => ({
    when,
    given,
    version,
    gets: version ?? "the template's release",
  })),
)('if $when, new machines get $gets', ({ given, version }) => {
  const snapshot = given.build();
  const records = { ...snapshot, members: snapshot.machines };
  const last = lastWorkingRelease(records);
  expect(last !== undefined && prefersTarget(records, last) ? undefined : last).toBe(version);
});

test.each([
  ['1.12.6', '1.12.7', '1.34.3', true],
  ['1.12.6', undefined, '1.34.3', true],
  ['1.10.9', '1.11.6', '1.33.4', false],
  ['1.12.6', '1.12.6', '1.36.0', false],
])(
  'Talos %s, with data of %s and Kubernetes %s, can take over: %s',
  (version, writtenBy, kubernetesVersion, can) => {
    expect(canTakeOver(version, { writtenBy, kubernetesVersion })).toBe(can);
  },
);
