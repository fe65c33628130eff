import { A_SPEC, type SnapshotBuilder } from '../../../../../test/support/a-cluster';
import { withFailedRelease } from '../../../../../test/support/a-failed-change';
import {
  ABORT,
  BAD,
  breakMember,
  GOOD,
  TIMED_OUT,
  wanting,
} from '../../../../../test/support/a-given-up-upgrade';
import type { VersionPart } from '../../../versions/resolve-versions';
import type { ClusterView } from '../../model/cluster-snapshot';
import { planCluster } from '../../plan-cluster';
import { describeAttempts, findPlatformReset } from './platform-reset';

const HALT = withFailedRelease({ talosVersion: BAD, workingVersion: GOOD });
const HOLD = { by: 'token:ann', at: ABORT.at, reason: 'sale' };
const BOTH: VersionPart[] = ['talosVersion', 'kubernetesVersion'];

const chosen = (
  end: Partial<ClusterView>,
  kubernetesVersion = A_SPEC.kubernetesVersion,
  platformVersions: VersionPart[] = ['talosVersion'],
): SnapshotBuilder =>
  wanting(3, { kubernetesVersion }).with({
    maintenance: { requested: 0, settled: 0, provenTalos: GOOD, reachedTalos: GOOD, platformVersions },
    ...end,
  });

test.each([
  ['a halt', chosen(HALT)],
  ['an abort', chosen({ upgradeHold: ABORT })],
  ['a withdrawal', chosen({ isTalosWithdrawn: true })],
  ['a halt beside a Kubernetes patch, which goes on', chosen(HALT, '1.36.9', BOTH)],
])('after %s, the platform sets Talos back', (_, given) => {
  expect(findPlatformReset(given.build())).toEqual({ talosVersion: GOOD });
});

test("the platform's Kubernetes version goes back too if it needs the failed release", () => {
  expect(findPlatformReset(chosen(HALT, '1.37.0', BOTH).build())).toEqual({
    talosVersion: GOOD,
    kubernetesVersion: A_SPEC.kubernetesVersion,
  });
});

test.each([
  ['the upgrade runs', chosen({})],
  ['the tenant chose the release', wanting(3).with(HALT)],
  ['the halt is from release 0.8.0', chosen({ ...HALT, takesBackSince: undefined })],
  ['a member runs the release', breakMember(chosen(HALT), 'a')],
  ['the cluster is paused', chosen({ ...HALT, pause: HOLD })],
  ['the rollout is paused', chosen({ ...HALT, upgradeHold: { ...ABORT, kind: 'paused' } })],
  ['the platform is frozen', chosen({ ...HALT, freeze: HOLD })],
  ["the tenant's Kubernetes version needs the release", chosen(HALT, '1.37.0')],
  [
    "a member's failure is not recorded on the cluster yet",
    chosen({}).marked('a', { upgrade: { ...TIMED_OUT, failure: 'RolledBack' } }),
  ],
  [
    "the halt holds the tenant's new image",
    chosen(HALT).seen('a', { schematicId: 'old' }).marked('a', { wantedSchematic: 'new' }),
  ],
  ['the abort holds a config', chosen({ upgradeHold: ABORT }).marked('a', { desiredConfigHash: 'next' })],
  [
    'the abort holds a Kubernetes upgrade',
    chosen({ upgradeHold: { ...ABORT, kubernetesVersion: '1.36.9' } }, '1.36.9', BOTH),
  ],
])('nothing is set back while %s', (_, given) => {
  expect(findPlatformReset(given.build())).toBeUndefined();
});

test.each([
  ['the platform', chosen(HALT), `sets the template back to Talos ${GOOD}`, 'Another fleet upgrade'],
  ['the tenant', wanting(3).with(HALT), `set v${GOOD} or a Talos release newer than ${BAD}`, 'Then retry'],
])('the advice on a halted upgrade that %s began names the way back', (_, given, forTenant, forOperators) => {
  expect(planCluster(given.build()).stuck).toMatchObject([
    { action: expect.stringContaining(forTenant), operatorAction: expect.stringContaining(forOperators) },
  ]);
});

test('a tenant is given the command for a return that the platform withholds, because its file would not return', () => {
  const given = chosen(HALT).seen('a', { schematicId: 'old' }).marked('a', { wantedSchematic: 'new' });
  expect(planCluster(given.build()).stuck).toMatchObject([
    { action: expect.stringContaining(`quorate cluster upgrade demo --talos v${GOOD}`) },
  ]);
});

test('while a machine has the release, both sides are told that a retry is possible only until the reset', () => {
  const fact = expect.stringContaining(`sets the template back once no machine has Talos ${BAD}`);
  expect(planCluster(chosen(HALT).seen('a', { talosVersion: BAD }).build()).stuck).toMatchObject([
    { action: fact, operatorAction: fact },
  ]);
});

test('a failure is still known after a retry that was aborted', () => {
  const { at, message } = HALT.failedChanges?.release ?? {};
  const upgradeRetriedAt = new Date(Number(at) + 1);
  const given = wanting(3).with({ ...HALT, upgradeRetriedAt, upgradeHold: ABORT });
  expect(describeAttempts(given.build())).toEqual({
    end: expect.objectContaining({ kind: 'aborted' }),
    earlierFailure: String(message),
  });
});
