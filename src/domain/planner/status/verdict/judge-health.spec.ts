import {
  A_CONFIG_CHANGE,
  aCluster,
  later,
  T0,
  type SnapshotBuilder,
} from '../../../../../test/support/a-cluster';
import { probed, UNREACHABLE, type Phase } from '../../../../../test/support/probe-history';
import type { MachineView } from '../../model/cluster-snapshot';
import { planCluster } from '../../plan-cluster';

const MINUTE = 60_000;
const NOW = later(120 * MINUTE);
const ago = (minutes: number): Date => new Date(NOW.getTime() - minutes * MINUTE);

const HUNG = { ...UNREACHABLE, kubernetesAnswers: true, kubernetesServes: true } as const;
const NOT_READY = { kubernetesReady: false } as const;
const BACKUP = { failures: 0, newest: { id: 'backup', takenAt: ago(10) } };
const hold = (by: string, at = ago(1)) => ({ by, at, reason: 'why' });
const restore = (minutes: number, by = 'token:ci') => ({
  restore: {
    ...hold(by, ago(minutes)),
    backupId: 'backup',
    clusterId: 'cluster',
    takenAt: T0,
    formerNodes: [],
  },
});
const begun = (requestedMinutes: number, minutes: number) => ({
  restore: { ...restore(requestedMinutes).restore, begunAt: ago(minutes) },
});
const PAUSED_RESTORE = { ...restore(60), pause: hold('token:ann', ago(60)) };
const upgrade = (minutes: number): Partial<MachineView> => ({
  upgrade: { kind: 'upgrade', target: '9.9.9', sentAt: ago(minutes), bootId: 'boot' },
});

/** A control plane with one machine for each argument: healthy, or in that phase until now. */
function cluster(...phases: readonly (Phase | undefined)[]): SnapshotBuilder {
  const names = phases.map((_, index) => 'abc'.charAt(index));
  const given = aCluster(names.length).at(NOW).with({ bootstrappedAt: T0, wasReady: true, backup: BACKUP });
  names.forEach((name) => given.machine(name, 'ready', { history: { healthyAt: T0, memberId: name } }));
  names.forEach((name, index) => {
    const phase = phases[index];
    if (phase !== undefined) {
      probed(given, name, phase);
    }
    if (phase?.[0].contact === 'unreachable') {
      given.members({ id: name, hostname: name, isLearner: false });
    }
  });
  return given;
}

const OK = undefined;
const oneHung = (seconds = 40) => cluster(OK, OK, [HUNG, seconds]);
const twoDestroyed = () =>
  cluster([NOT_READY, 180], [UNREACHABLE, 180], [UNREACHABLE, 180])
    .marked('b', { gone: true })
    .marked('c', { gone: true });
const joining = () => cluster(OK, OK).machine('c', 'waiting', { configAppliedAt: ago(3) });
const replacing = (minutes: number) => cluster(OK, OK).remediated({ hostname: 'c', startedAt: ago(minutes) });
const rollingBack = (minutes: number) =>
  cluster(OK, OK, [NOT_READY, 120]).marked('c', {
    configChange: {
      ...A_CONFIG_CHANGE,
      sentAt: ago(1),
      isRollback: true,
      undoesSentAt: ago(minutes).toISOString(),
    },
  });
const own = (given: SnapshotBuilder) => given.with({ managed: false });

// prettier-ignore
const CASES: [string, SnapshotBuilder, string][] = [
  ['healthy machines', cluster(OK, OK, OK), 'available Serving, nobody'],
  ['a machine hung for 20 seconds', oneHung(20), 'available Serving, nobody'],
  ['a machine hung for 40 seconds', oneHung(), 'at-risk MachinesUnhealthy, platform, alarm'],
  ['three hung machines that serve', cluster([HUNG, 600], [HUNG, 600], [HUNG, 600]), 'at-risk MachinesUnhealthy, platform, alarm'],
  ['an open alarm and a machine that just failed', oneHung(0).with({ alarm: 'at-risk' }), 'at-risk MachinesUnhealthy, platform, alarm'],
  ['one failed probe of every API server', cluster([NOT_READY, 0], [NOT_READY, 0], [NOT_READY, 0]), 'unknown Unconfirmed, platform'],
  ['no ready API server for a minute', cluster([NOT_READY, 60]), 'unknown Unconfirmed, platform, alarm'],
  ['no ready API server for two minutes', cluster([NOT_READY, 120]), 'unavailable ApiDown, platform, alarm'],
  ['a hung machine whose API server is not ready', cluster([{ ...UNREACHABLE, kubernetesAnswers: true }, 120]), 'unavailable ApiDown, platform, alarm'],
  ["an outage of Quorate's link service", cluster([{ ...UNREACHABLE, link: 'Unknown' }, 600]), 'unknown Unconfirmed, platform, alarm'],
  ['two destroyed machines', twoDestroyed(), 'unavailable QuorumLost, tenant restore, alarm'],
  ['two destroyed machines and no backup', twoDestroyed().with({ backup: { failures: 0 } }), 'unavailable QuorumLost, platform, alarm'],
  ["two destroyed machines and the tenant's pause", twoDestroyed().with({ pause: hold('token:ci') }), 'unavailable QuorumLost, tenant resume, alarm'],
  ["two destroyed machines and an operator's pause", twoDestroyed().with({ pause: hold('a platform operator') }), 'unavailable QuorumLost, platform, alarm'],
  ['two destroyed machines and a freeze', twoDestroyed().with({ freeze: hold('olga') }), 'unavailable QuorumLost, platform, alarm'],
  ["a hung machine of the tenant's provider", own(oneHung()), 'at-risk MachinesUnhealthy, platform, alarm'],
  ['a hung machine that the tenant keeps', own(oneHung()).marked('c', { kept: hold('token:ci') }), 'at-risk MachinesUnhealthy, tenant, alarm'],
  ['a machine rebooting for an upgrade', cluster(OK, OK, [UNREACHABLE, 240]).marked('c', upgrade(5)), 'available PlannedWork, nobody, planned'],
  ['an upgrade that overruns', cluster(OK, OK, [UNREACHABLE, 900]).marked('c', upgrade(16)), 'at-risk MachinesUnhealthy, platform, alarm'],
  ['a machine that failed before its upgrade', oneHung(600).marked('c', upgrade(1)), 'at-risk MachinesUnhealthy, platform, alarm'],
  ['its only machine rebooting for an upgrade', cluster([UNREACHABLE, 240]).marked('a', upgrade(5)), 'unavailable PlannedDowntime, nobody, planned'],
  ['its only machine not back from an upgrade', cluster([UNREACHABLE, 840]).marked('a', upgrade(15)), 'unavailable ApiDown, platform, alarm'],
  ['its only API server restarting for a config', cluster([NOT_READY, 150]).marked('a', { configChange: { ...A_CONFIG_CHANGE, sentAt: ago(3) } }), 'unavailable PlannedDowntime, nobody, planned'],
  ['one lost probe of a machine that hung after a config change', probed(cluster(OK), 'a', [HUNG, 150], [UNREACHABLE, 0]).marked('a', { configChange: { ...A_CONFIG_CHANGE, sentAt: ago(3) } }), 'unknown Unconfirmed, platform'],
  ['a bad config that is being rolled back', rollingBack(3), 'available PlannedWork, nobody, planned'],
  ['a bad config that is rolled back after ten minutes', rollingBack(11), 'at-risk MachinesUnhealthy, platform, alarm'],
  ['a joining machine', joining(), 'available Serving, nobody'],
  ['a joining machine after an alarm', joining().with({ alarm: 'at-risk' }), 'at-risk MachinesUnhealthy, platform, alarm'],
  ['a requested replacement', replacing(1), 'available Serving, nobody'],
  ['a requested replacement that overruns', replacing(15), 'at-risk MachinesUnhealthy, platform, alarm'],
  ['a full etcd', cluster(OK).seen('a', { etcd: { memberId: 'a', members: [], leaderId: 'a', isLearner: false, alarms: ['NOSPACE'] } }), 'at-risk EtcdFull, platform, alarm'],
  ['a requested restore', cluster([NOT_READY, 180]).with(restore(4)), 'restoring Restoring, nobody, planned'],
  ['a restore after an outage', twoDestroyed().with({ ...restore(1), alarm: 'unavailable' }), 'restoring Restoring, nobody'],
  ['a restore that overruns', cluster([NOT_READY, 600]).with(restore(15)), 'unavailable RestoreOverdue, platform, alarm'],
  ['a restore that was paused before it began', cluster(OK).with(PAUSED_RESTORE), 'restoring Restoring, tenant resume, planned'],
  ['such a restore and a hung machine', oneHung(600).with(PAUSED_RESTORE), 'at-risk MachinesUnhealthy, tenant resume, alarm'],
  ['such a restore and an outage', cluster([NOT_READY, 600]).with(PAUSED_RESTORE), 'unavailable RestoreOverdue, tenant resume, alarm'],
  ['a restore that was just resumed after an hour', cluster(OK).with(restore(60)), 'restoring Restoring, nobody, planned'],
  ['a restore that began an hour late, 14 minutes ago', cluster([NOT_READY, 600]).with(begun(74, 14)), 'restoring Restoring, nobody, planned'],
  ['a restore that began an hour late, 15 minutes ago', cluster([NOT_READY, 600]).with(begun(75, 15)), 'unavailable RestoreOverdue, platform, alarm'],
  ['a restore that began 15 minutes ago and serves', cluster(OK).with(begun(15, 15)), 'at-risk RestoreOverdue, platform, alarm'],
  ['no machines yet', aCluster(1), 'unknown Creating, nobody, planned'],
  ['no tenant yet', cluster(OK).with({ standby: true }), 'unknown Creating, nobody, planned'],
  ['a deletion', twoDestroyed().with({ deleteRequestedAt: NOW }), 'unknown Deleting, nobody, planned'],
];

test.each(CASES.map(([input, given, expected]) => ({ input, given, expected })))(
  'a cluster with $input is $expected',
  ({ given, expected }) => {
    const { status, reason, actor, action, planned, alarm } = planCluster(given.build()).verdict;
    const parts = [
      `${status} ${reason}`,
      `${actor} ${action ?? ''}`.trim(),
      planned && 'planned',
      alarm && 'alarm',
    ];
    expect(parts.filter(Boolean).join(', ')).toBe(expected);
  },
);

test.each([
  ['a restore that has not stopped the API', undefined, cluster(OK).with(restore(1))],
  ['a restore that has stopped it', true, cluster([NOT_READY, 180]).with(restore(4))],
  ['an outage', true, cluster([NOT_READY, 180])],
])('for %s, isDown is %s', (_, isDown, given) => {
  expect(planCluster(given.build()).verdict.isDown).toBe(isDown);
});

test('a dead successor is counted beside the healthy machine that it was to replace', () => {
  const given = cluster(OK).machine('b', 'gone');
  expect(planCluster(given.build()).verdict.message).toBe(
    'The Kubernetes API is serving, but 1 of 2 control-plane machines is unhealthy.',
  );
});

test('the verdict counts the unhealthy machines, and names the backup to restore', () => {
  expect(planCluster(cluster(OK, [HUNG, 60], [HUNG, 60]).build()).verdict.message).toBe(
    'The Kubernetes API is serving, but 2 of 3 control-plane machines are unhealthy.',
  );
  expect(planCluster(twoDestroyed().build()).verdict.next).toBe(
    'Restore the backup from 2026-01-01T01:50:00Z; later changes are lost.',
  );
});

test.each([
  ['a machine that has hung for three minutes', cluster(OK, [HUNG, 180], [HUNG, 60]), 3],
  [
    'API servers that failed ten and three minutes ago',
    cluster([NOT_READY, 600], [NOT_READY, 180], [NOT_READY, 180]),
    3,
  ],
])('the fault of %s dates from the first failed probe', (_, given, minutes) => {
  expect(planCluster(given.build()).verdict.failingSince).toEqual(ago(minutes));
});

test('after an alarm, a new machine is called starting and not unhealthy', () => {
  expect(planCluster(joining().with({ alarm: 'unavailable' }).build()).verdict.message).toBe(
    'The Kubernetes API is serving, but 1 of 3 control-plane machines is still starting.',
  );
});
