/**
 * Judges whether a cluster works. Only the API servers' readiness says whether Kubernetes serves: a machine whose Talos
 * API hangs may still do so. `available` and `at-risk` always mean that one is ready, and `unavailable` that none is.
 */
import { hasOutage, isLasting, servesKubernetes } from '../../../machines/machine-outages';
import { counted } from '../../../shared/counted';
import { formatTime } from '../../../shared/format-time';
import type { ClusterState } from '../../model/cluster-plan';
import { controlPlaneSet, type ClusterSnapshot, type MachineView } from '../../model/cluster-snapshot';
import type { Alarm } from '../../model/alarm';
import type { Advice, Verdict, VerdictReason } from '../../model/verdict';
import { controlPlaneRemovals } from '../../observe/etcd/control-plane-removals';
import { hasConfig } from '../../observe/health/machine-health';
import { isCutOffFromWorkers, stalledControllers } from '../../observe/health/observe-controllers';
import { isOverloaded, OVERLOADED, overloadedMachines } from '../../observe/health/observe-overload';
import { isOutOfSpace } from '../../observe/etcd/observe-etcd-space';
import { REBUILD_ACTOR } from '../../observe/etcd/observe-restore';
import { detectQuorumLoss } from '../../observe/etcd/quorum-loss';
import { adviseOnOverload } from '../advise-on-overload';
import {
  adviseOnAgents,
  adviseOnControllers,
  adviseOnFullEtcd,
  adviseOnHold,
  adviseOnMachines,
  adviseOnQuorumLoss,
  adviseOnRestore,
} from './advise';
import { isDefragmenting, isStarting, plannedUntil } from './expected-outage';
import { earliest, lastServedAt } from './first-failure';
import { haltedRelease } from '../../observe/changes/standing-failures';
import { PROVIDER_LIMIT_MS } from '../causes/supply-causes';
import type { RestoreView } from '../../model/stored/backups';

const NOBODY: Advice = { actor: 'nobody', next: '' };
const SERVING = 'The Kubernetes API is serving';
const DOWN = 'The Kubernetes API is down';
const PODS = 'Running pods are not stopped.';

export function judgeHealth(snapshot: ClusterSnapshot, state: ClusterState): Verdict {
  const { wasReady, standby, restore } = snapshot.cluster;
  if (state === 'Deleting') {
    return outOfService('Deleting', 'The cluster is being deleted.');
  }
  if (standby === true || (!wasReady && state !== 'Ready')) {
    return outOfService('Creating', 'The cluster is being created.');
  }
  const servers = snapshot.machines.filter((m) => m.role === 'control-plane' && !m.gone && hasConfig(m));
  const serves = servers.some(({ facts }) => facts !== undefined && servesKubernetes(facts));
  if (restore !== undefined) {
    return { ...judgeRestore(snapshot, restore, serves, servers), ...(!serves && { isDown: true }) };
  }
  return serves
    ? judgeServing(snapshot)
    : { ...judgeSilence(snapshot, servers), failingSince: lastServedAt(snapshot), isDown: true };
}

const outOfService = (reason: VerdictReason, message: string): Verdict => ({
  status: 'unknown',
  reason,
  message,
  planned: true,
  ...NOBODY,
});

const alarming = (
  snapshot: ClusterSnapshot,
  status: Alarm,
  reason: VerdictReason,
  message: string,
  advice: Advice,
): Verdict => ({ status, reason, message, alarm: status, ...(adviseOnHold(snapshot) ?? advice) });

function judgeRestore(
  snapshot: ClusterSnapshot,
  { at, by, begunAt, takenAt }: RestoreView,
  serves: boolean,
  servers: readonly MachineView[],
): Verdict {
  // A hold can delay the start for any time, so the limit runs again from there.
  const isOverdue = snapshot.now.getTime() - (begunAt ?? at).getTime() >= PROVIDER_LIMIT_MS;
  const overdue = isOverdue ? judgeOverdueRestore(snapshot, serves, servers) : undefined;
  if (overdue?.alarm !== undefined) {
    return overdue;
  }
  const api = serves ? `${SERVING}${begunAt === undefined ? ' until the restore begins' : ''}` : DOWN;
  return {
    status: 'restoring',
    reason: 'Restoring',
    message: `${api}. etcd is being restored to the backup from ${formatTime(takenAt)}.`,
    ...(by !== REBUILD_ACTOR && snapshot.cluster.alarm === undefined && { planned: true }),
    ...(adviseOnHold(snapshot) ?? adviseOnRestore(snapshot)),
  };
}

function judgeOverdueRestore(
  snapshot: ClusterSnapshot,
  serves: boolean,
  servers: readonly MachineView[],
): Verdict | undefined {
  if (serves && snapshot.cluster.restore?.begunAt === undefined) {
    // The restore has changed nothing yet, so only another fault is a risk.
    return judgeServing(snapshot);
  }
  if (!serves && !isOutageConfirmed(snapshot, servers)) {
    return undefined;
  }
  const message = `${serves ? SERVING : DOWN}, and the restore has taken more than ${PROVIDER_LIMIT_MS / 60_000} minutes.`;
  const advice = adviseOnMachines(snapshot, servers);
  return alarming(snapshot, serves ? 'at-risk' : 'unavailable', 'RestoreOverdue', message, advice);
}

function judgeServing(snapshot: ClusterSnapshot): Verdict {
  if (isOutOfSpace(snapshot)) {
    const message = 'The Kubernetes API serves reads, but rejects writes because etcd is full.';
    return alarming(snapshot, 'at-risk', 'EtcdFull', message, adviseOnFullEtcd(snapshot));
  }
  const leaving = new Set(controlPlaneRemovals(snapshot).map(({ machine }) => machine));
  const machines = snapshot.machines.filter((m) => m.role === 'control-plane' && !leaving.has(m));
  const failed = machines.filter((machine) => hasFailed(snapshot, machine));
  const missing = unfinishedReplacements(snapshot, failed);
  if (missing > 0 || !failed.every(isOverloaded)) {
    return judgeMachines(snapshot, failed, missing, machines.length);
  }
  const isOverloading = machines.some(isOverloaded);
  const halt = haltedRelease(snapshot.cluster);
  // A later sync may have cured the overload, although the upgrade stays halted.
  if (isOverloading || (halt?.symptom === 'Overloaded' && halt.generation === snapshot.cluster.generation)) {
    const trouble = isOverloading ? 'an API server keeps running' : "the upgrade's new API server ran";
    const message = `${SERVING}, but ${trouble} out of memory.`;
    // Each restart serves for a while, and must not make the next kill a new outage to announce.
    const alarm = snapshot.cluster.alarm === 'unavailable' ? 'unavailable' : 'at-risk';
    return { ...alarming(snapshot, 'at-risk', OVERLOADED, message, adviseOnOverload(snapshot)), alarm };
  }
  const available = { status: 'available', message: `${SERVING}.`, ...NOBODY } as const;
  const next = 'Planned work restarts parts of the control plane, so open connections may be reset.';
  const isPlanned = machines.some((machine) => plannedUntil(snapshot, machine) !== undefined);
  // Planned work restarts leaders and konnectivity servers, but it does not end an alarm.
  const fault = isPlanned && snapshot.cluster.alarm === undefined ? undefined : judgeControllers(snapshot);
  return (
    fault ??
    (isPlanned
      ? { ...available, reason: 'PlannedWork', planned: true, next }
      : { ...available, reason: 'Serving' })
  );
}

function judgeMachines(
  snapshot: ClusterSnapshot,
  failed: readonly MachineView[],
  missing: number,
  present: number,
): Verdict {
  const count = failed.length + missing;
  // A successor runs beside the machine that it is to replace.
  const total = Math.max(controlPlaneSet(snapshot)?.replicas ?? 0, present, count);
  const subject = `${count} of ${counted(total, 'control-plane machine')} ${count === 1 ? 'is' : 'are'}`;
  const isRecovering =
    missing === 0 && failed.every((machine) => !machine.gone && isStarting(snapshot, machine));
  const message = `${SERVING}, but ${subject} ${isRecovering ? 'still starting' : 'unhealthy'}.`;
  return {
    ...alarming(snapshot, 'at-risk', 'MachinesUnhealthy', message, adviseOnMachines(snapshot, failed)),
    failingSince: earliest(
      failed.map(({ history: { outages } }) => (outages?.machine ?? outages?.talos)?.since),
    ),
  };
}

/** No repair helps here, so a hold does not change who acts. */
function judgeControllers(snapshot: ClusterSnapshot): Verdict | undefined {
  const atRisk = { status: 'at-risk', alarm: 'at-risk' } as const;
  const stalled = stalledControllers(snapshot);
  if (stalled.length > 0) {
    const message = `${SERVING}, but ${stalled.join(' and ')} ${stalled.length === 1 ? 'has' : 'have'} no leader, so new pods may not start.`;
    const failingSince = earliest(snapshot.machines.map(({ history }) => history.leaderlessSince));
    return {
      ...atRisk,
      reason: 'ControllersStalled',
      message,
      failingSince,
      ...adviseOnControllers(snapshot),
    };
  }
  const message = `${SERVING}, but it cannot reach the workers, so logs, exec and webhooks fail.`;
  const failingSince = earliest(snapshot.machines.map(({ history }) => history.agentlessSince));
  return isCutOffFromWorkers(snapshot)
    ? { ...atRisk, reason: 'WorkersUnreachable', message, failingSince, ...adviseOnAgents(snapshot) }
    : undefined;
}

/** A short outage raises no alarm, but an alarm ends only when every machine is healthy. */
function hasFailed(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { machine: fault, talos } = machine.history.outages ?? {};
  const outage = fault ?? talos;
  if (machine.gone || outage === undefined || plannedUntil(snapshot, machine) !== undefined) {
    return machine.gone;
  }
  return (
    snapshot.cluster.alarm !== undefined ||
    (isLasting(outage, snapshot.now) && !isStarting(snapshot, machine))
  );
}

/** Counts the replacements that are not among the failed machines. That of a healthy machine is planned work. */
function unfinishedReplacements(snapshot: ClusterSnapshot, failed: readonly MachineView[]): number {
  const { remediations, cluster, now } = snapshot;
  return remediations.filter(
    ({ setId, endedAt, startedAt, replacementRequestId }) =>
      setId === controlPlaneSet(snapshot)?.id &&
      endedAt === undefined &&
      !failed.some(({ requestId }) => requestId === replacementRequestId) &&
      (cluster.alarm !== undefined || now.getTime() - startedAt.getTime() >= PROVIDER_LIMIT_MS),
  ).length;
}

/** A confirmed outage lasts until an API server is ready, unless Quorate loses its own path to the machines. */
const isOutageConfirmed = ({ cluster }: ClusterSnapshot, servers: readonly MachineView[]): boolean =>
  servers.every(
    (machine) =>
      hasOutage(machine, 'serving') || (cluster.alarm === 'unavailable' && machine.facts?.link !== 'Unknown'),
  );

/** The API server served behind a hung Talos API until just now, so this is no reboot and may be a lost probe. */
function hasJustServed({ now }: ClusterSnapshot, machine: MachineView): boolean {
  const { serving } = machine.history.outages ?? {};
  return hasOutage(machine, 'talos') && serving !== undefined && !isLasting(serving, now);
}

/** When the planned work must end, if it explains the outage of every machine that is not still starting. */
function plannedDowntimeEnd(snapshot: ClusterSnapshot, servers: readonly MachineView[]): Date | undefined {
  const ends: number[] = [];
  for (const machine of servers) {
    const end = hasJustServed(snapshot, machine) ? undefined : plannedUntil(snapshot, machine);
    if (end !== undefined) {
      ends.push(end.getTime());
    } else if (!isStarting(snapshot, machine)) {
      return undefined;
    }
  }
  return ends.length === 0 ? undefined : new Date(Math.max(...ends));
}

/** The kills confirm the outage. A machine that Quorate cannot reach may serve, and a lost quorum needs other advice. */
const isDownFromOverload = (snapshot: ClusterSnapshot): boolean =>
  overloadedMachines(snapshot).some(
    (one) => one.facts?.link !== 'Unknown' && !isDefragmenting(snapshot, one),
  ) && detectQuorumLoss(snapshot) === undefined;

function judgeSilence(snapshot: ClusterSnapshot, servers: readonly MachineView[]): Verdict {
  const { now, cluster } = snapshot;
  if (isDownFromOverload(snapshot)) {
    const message = `${DOWN}, because the API server keeps running out of memory. ${PODS}`;
    return alarming(snapshot, 'unavailable', OVERLOADED, message, adviseOnOverload(snapshot));
  }
  const plannedEnd = plannedDowntimeEnd(snapshot, servers);
  if (cluster.alarm !== 'unavailable' && plannedEnd !== undefined) {
    return {
      status: 'unavailable',
      reason: 'PlannedDowntime',
      message: `${DOWN} for planned work. ${PODS}`,
      planned: true,
      actor: 'nobody',
      next: `It should be back before ${formatTime(plannedEnd)}.`,
    };
  }
  if (isOutageConfirmed(snapshot, servers)) {
    return detectQuorumLoss(snapshot) === undefined
      ? alarming(snapshot, 'unavailable', 'ApiDown', `${DOWN}. ${PODS}`, adviseOnMachines(snapshot, servers))
      : alarming(
          snapshot,
          'unavailable',
          'QuorumLost',
          `${DOWN}, because etcd has lost its quorum. ${PODS}`,
          adviseOnQuorumLoss(snapshot),
        );
  }
  const hasLasted = servers.every(({ history: { outages } }) => {
    const outage = outages?.serving ?? outages?.talos;
    return outage !== undefined && isLasting(outage, now);
  });
  return {
    status: 'unknown',
    reason: 'Unconfirmed',
    message: 'The Kubernetes API failed its latest probes, but an outage is not confirmed.',
    actor: 'platform',
    next: 'The platform keeps probing it.',
    ...(hasLasted && { alarm: 'unknown' }),
  };
}
