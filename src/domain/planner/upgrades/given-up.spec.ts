/** What a cluster does once the attempt at a Talos release is over. */
import { A_SPEC, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { withFailedRelease } from '../../../../test/support/a-failed-change';
import {
  ABORT,
  BAD,
  breakMember,
  GOOD,
  INSTALLED,
  TIMED_OUT,
  wanting,
} from '../../../../test/support/a-given-up-upgrade';
import { ago, LATE, stepsOf, word } from '../../../../test/support/a-running-control-plane';
import { MINUTE_MS } from '../../shared/units';
import type { ClusterView } from '../model/cluster-snapshot';
import { recordOfReboot } from '../observe/changes/config-reboot';
import { releaseInForce } from '../observe/changes/release-in-force';
import { planCluster } from '../plan-cluster';

const HALT = withFailedRelease({ talosVersion: BAD, workingVersion: GOOD });
const ENDS: [string, string, Partial<ClusterView>][] = [
  ['a halt', 'RolledBack', HALT],
  ['an abort', 'Aborted', { upgradeHold: ABORT }],
  ['a withdrawal', 'Withdrawn', { isTalosWithdrawn: true }],
];

const patched = (given: SnapshotBuilder): SnapshotBuilder =>
  given.marked('b', { desiredConfigHash: 'patched' });
const reasonOf = (given: SnapshotBuilder, type: string): string | undefined =>
  planCluster(given.build()).conditions.find((one) => one.type === type)?.reason;

describe.each(ENDS)('after %s', (_, reason, end) => {
  test('no machine is upgraded, and the result of a sync says so', () => {
    const plan = planCluster(wanting(3).with(end).build());
    expect(plan).toMatchObject({ steps: [], complete: true });
    expect(plan.leftOut).toBe(`the upgrade to Talos ${BAD} has stopped, and left out: a, b, c`);
    expect(reasonOf(wanting(3).with(end), 'TalosUpToDate')).toBe(reason);
  });

  test('a patch is applied, and nothing is complete before that', () => {
    expect(planCluster(patched(wanting(3).with(end)).build())).toMatchObject({
      steps: [{ type: 'ApplyConfig', target: 'b' }],
      complete: false,
    });
  });

  test('Kubernetes is upgraded if the running release supports the version', () => {
    expect(stepsOf(wanting(1, { kubernetesVersion: '1.36.9' }).with(end))).toEqual(['PullImages a']);
    const unsupported = wanting(1, { kubernetesVersion: '1.37.0' }).with(end);
    expect(stepsOf(unsupported)).toEqual([]);
    expect(reasonOf(unsupported, 'KubernetesUpToDate')).toBe(reason);
  });
});

test.each(ENDS.slice(0, 2))('%s of release 0.8.0 keeps holding a patch, and says so', (_, reason, end) => {
  const given = patched(wanting(3).with({ ...end, takesBackSince: undefined }));
  expect(stepsOf(given)).toEqual([]);
  expect(reasonOf(given, 'ConfigUpToDate')).toBe(reason);
});

test('the halt does not call a member late that came back with a broken component', () => {
  const { conditions } = planCluster(breakMember(wanting(1), 'a').build());
  expect(conditions.find(({ type }) => type === 'TalosUpToDate')?.message).toContain(
    'a did not come back in working order',
  );
});

describe('a reboot for a config', () => {
  const REBOOT = { kind: 'config', target: GOOD, bootId: 'boot', sentAt: LATE } as const;
  const running = (talosVersion: string) => ({ contact: 'configured', talosVersion }) as const;

  test('keeps the halt that only its machine has recorded', () => {
    const first = recordOfReboot({ upgrade: TIMED_OUT, facts: running(GOOD) }, REBOOT);
    const upgrade = recordOfReboot({ upgrade: first, facts: running(GOOD) }, REBOOT);
    const given = wanting(3).seen('a', { talosVersion: BAD }).marked('b', { upgrade });
    expect(reasonOf(given, 'TalosUpToDate')).toBe('UpgradeTimedOut');
    expect(planCluster(given.build()).stuck).toMatchObject([{ name: 'b', cause: 'TalosUpgradeFailed' }]);
  });

  test('may cure a machine that has the release, so it halts nothing', () => {
    expect(recordOfReboot({ upgrade: TIMED_OUT, facts: running(BAD) }, REBOOT)).toEqual({
      ...REBOOT,
    });
  });
});

test('a patch that waits for a running upgrade is not reported as applied', () => {
  expect(reasonOf(patched(wanting(3)), 'ConfigUpToDate')).toBe('Applying');
});

test('a CA rotation does not wait for an upgrade', () => {
  expect(stepsOf(patched(wanting(3).with({ caRotation: { ...word, turnsLeft: 2 } })))).toEqual([
    'ApplyConfig b',
  ]);
});

test('a CA rotation reboots no machine that a halt of release 0.8.0 holds', () => {
  const configRejection = { hash: 'patched', message: '', at: T0, needsReboot: true } as const;
  const rotating = (takesBackSince?: Date): SnapshotBuilder =>
    patched(wanting(3).with({ ...HALT, takesBackSince, caRotation: { ...word, turnsLeft: 2 } }));
  expect(stepsOf(rotating())).toEqual(['ApplyConfig b']);
  expect(stepsOf(rotating(T0).marked('b', { configRejection }))).toEqual(['RebootIntoConfig b']);
  expect(stepsOf(rotating().marked('b', { configRejection }))).toEqual([]);
  expect(reasonOf(rotating().marked('b', { configRejection }), 'ConfigUpToDate')).toBe('RolledBack');
});

test('an abort holds the reboot for a config until someone asks for that again', () => {
  const configRejection = { hash: 'patched', message: '', at: T0, needsReboot: true } as const;
  const given = patched(wanting(3)).marked('b', { configRejection });
  expect(stepsOf(given.with({ upgradeHold: ABORT }))).toEqual([]);
  expect(stepsOf(given.with({ upgradeHold: { ...ABORT, allowsReboots: true } }))).toEqual([
    'RebootIntoConfig b',
  ]);
});

describe('a new attempt', () => {
  const halted = (): SnapshotBuilder =>
    wanting(3).with(withFailedRelease({ talosVersion: BAD, cause: 'tenant' }));

  test('begins with a retry or another image, and with no other sync', () => {
    expect(stepsOf(halted().with({ generation: 2 }))).toEqual([]);
    expect(stepsOf(halted().with({ upgradeRetriedAt: LATE }))).toEqual(['UpgradeTalos b']);
    const maintenance = { requested: 0, settled: 0, talosChosenAt: LATE };
    expect(stepsOf(halted().with({ maintenance }))).toEqual(['UpgradeTalos b']);
  });

  test('installs no withdrawn release, and nobody advises it', () => {
    const plan = planCluster(halted().with({ isTalosWithdrawn: true }).build());
    expect(plan.stuck).toMatchObject([{ command: 'quorate template sync -f FILE' }]);
    expect(plan.stuck[0]?.action).toContain(`set v${GOOD} or a Talos release newer than ${BAD}`);
    expect(stepsOf(halted().with({ isTalosWithdrawn: true, upgradeRetriedAt: LATE }))).toEqual([]);
  });

  test('halts again while a member is broken by the release', () => {
    const given = breakMember(wanting(1), 'a', { from: undefined }).with({
      ...withFailedRelease({ talosVersion: BAD, at: TIMED_OUT.sentAt }),
      upgradeRetriedAt: ago(MINUTE_MS),
    });
    expect(reasonOf(given, 'TalosUpToDate')).toBe('UpgradeTimedOut');
    expect(planCluster(given.build()).steps).toMatchObject([{ failedChanges: { release: { at: LATE } } }]);
  });
});

describe('the template may return to the release in force', () => {
  const obstacleOf = (given: SnapshotBuilder): string | undefined =>
    releaseInForce(given.build())?.obstacle?.reason;

  test('if every machine runs it, and the newer one is remembered as failed', () => {
    expect(releaseInForce(wanting(3).with(HALT).build())).toEqual({ version: GOOD });
    expect(stepsOf(wanting(3, A_SPEC).with(HALT))).toEqual([]);
  });

  test('but not while a machine has, may have or is getting a newer one', () => {
    const upgrading = { upgrade: { ...TIMED_OUT, failure: undefined } };
    expect([
      obstacleOf(wanting(3).seen('b', { talosVersion: BAD })),
      obstacleOf(wanting(3).seen('b', { contact: 'unreachable' })),
      obstacleOf(wanting(3).marked('b', upgrading)),
      obstacleOf(wanting(3).marked('b', { installerRun: INSTALLED })),
      obstacleOf(wanting(1).marked('a', { upgradeReplacement: { state: 'running', target: BAD, at: T0 } })),
      obstacleOf(wanting(3).request('d', { talosVersion: BAD })),
    ]).toEqual([
      `b runs Talos ${BAD}`,
      'b has not reported its release',
      'the release of b is being changed',
      `b may start Talos ${BAD} at its next reboot`,
      'a new machine is bringing the newer release',
      'the new machine d was requested with a newer release',
    ]);
  });

  test('and advises no abort if Talos has refused to undo an image', () => {
    const talosRollback = {
      version: BAD,
      to: GOOD,
      bootId: 'boot',
      sentAt: T0,
      calls: 1,
      outcome: 'failed',
    } as const;
    const given = wanting(3).marked('b', { installerRun: INSTALLED, talosRollback });
    expect(releaseInForce(given.build())?.obstacle?.remedy).toContain('Replace that machine');
  });

  test('and has none below a release that every machine runs', () => {
    expect(releaseInForce(wanting(3, A_SPEC).build())).toBeUndefined();
  });
});

test('the result of a sync names a locked machine that lacks it', () => {
  const plan = planCluster(patched(wanting(3, A_SPEC)).marked('b', { locked: true }).build());
  expect(plan).toMatchObject({ complete: true, leftOut: 'locked machines were left out: b' });
});
