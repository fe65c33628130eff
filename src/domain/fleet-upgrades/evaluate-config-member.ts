/**
 * The state of a cluster in the rollout of a platform config. The cluster has that config while it is `Upgrading` or
 * `Done`, and returns to its previous one in every other state.
 */
import { CONFIG_HALTS } from '../planner/config/config-conditions';
import { DEFERRALS } from '../planner/status/condition-queries';
import type { Condition } from '../shared/condition';
import type { ConditionType } from '../shared/condition-names';
import {
  DEGRADED_LIMIT_MS,
  done,
  hasOwnChange,
  hasRecentKill,
  hasSettled,
  hasTenantCause,
  isGivenUp,
  isStoppedByKill,
  readyOf,
  unhealthy,
  unheldSince,
  type MemberCheck,
  type MemberCluster,
  type Outcome,
} from './fleet-member';
import { ANOTHER_CHANGE } from './member-waits';

/** A config that cuts a machine off is never rolled back. Rebooting five machines in turn takes less than this. */
const UNREADY_LIMIT_MS = 30 * 60_000;
/** An agent that pulls its images and starts takes less than this. */
const AGENT_LIMIT_MS = 10 * 60_000;
/** A cluster that takes this long makes room for others. */
const STALLED_MS = 60 * 60_000;

const SERVER_KILLED = 'agents are disconnected, because a konnectivity server was killed for lack of memory';

/** Undefined if the cluster still waits for its turn. */
export function evaluateConfigMember({
  state,
  cluster,
  isAborted,
  isHalted,
  now,
}: MemberCheck): Outcome | undefined {
  if (isAborted) {
    return { state: 'Skipped', cause: 'Aborted', message: 'the cluster keeps its previous config' };
  }
  if (state === 'Waiting') {
    return undefined;
  }
  const outcome = checkRollout(cluster, now);
  return outcome.state === 'Upgrading' && isHalted
    ? { state: 'Waiting', message: 'the rollout has halted' }
    : outcome;
}

/**
 * A cluster that is not Ready may need the config to recover, so it only goes after those that are. An unfinished
 * restart of the agents must not keep a fix from the control plane.
 */
export const isFree = (cluster: MemberCluster): boolean =>
  cluster.held === undefined &&
  cluster.isObserved &&
  cluster.isRestoring !== true &&
  cluster.isRotating !== true &&
  readyOf(cluster)?.reason !== 'NoSpace' &&
  pending(cluster).every((one) => isHeldByTenant(one) || one.type === 'KonnectivityUpToDate');

export const whyConfigWaits = (cluster: MemberCluster): string | undefined =>
  isFree(cluster) ? undefined : (cluster.held ?? ANOTHER_CHANGE);

function checkRollout(cluster: MemberCluster, now: Date): Outcome {
  if (!cluster.isObserved || cluster.held !== undefined) {
    return { state: 'Upgrading', message: cluster.held ?? '' };
  }
  const missing = pending(cluster);
  const deferred = missing.find(({ reason }) => DEFERRALS.includes(reason));
  if (deferred !== undefined) {
    return { state: 'Upgrading', message: deferred.message };
  }
  const failure = missing.find(
    ({ type, reason }) => type === 'ConfigUpToDate' && CONFIG_HALTS.includes(reason),
  );
  const unready = newFault(cluster, 'Ready');
  const unreadyMs = unready === undefined ? 0 : unheldSince(cluster, unready.lastTransitionTime, now);
  const limitMs = cluster.state === 'Degraded' ? DEGRADED_LIMIT_MS : UNREADY_LIMIT_MS;
  const isUnhealthy = unreadyMs >= limitMs && hasSettled(cluster, now) && !isStoppedByKill(cluster, now);
  if (failure !== undefined || isUnhealthy) {
    // The platform's config reaches only managed machines, so it cannot have failed on others.
    const hasFailedOnManaged = failure !== undefined && cluster.failedOn?.includes('managed') !== false;
    const isBlamed =
      (hasFailedOnManaged && !hasTenantCause(cluster)) || (isUnhealthy && mayBlameConfig(cluster));
    const followsKills = failure?.reason === 'ConfigRolledBack' && cluster.rolledBackDuringKills === true;
    // A tenant's own change must not halt the rollout for everyone, so the cluster tries again when that is over.
    return isBlamed
      ? {
          ...unhealthy(cluster),
          ...(failure && { message: failure.message }),
          ...(followsKills && { isTenantFailure: true }),
        }
      : { state: 'Waiting', message: ANOTHER_CHANGE };
  }
  const outcome: Outcome =
    missing.length === 0 && unready === undefined
      ? done(cluster)
      : { state: 'Upgrading', message: missing[0]?.message ?? '' };
  return checkAgents(cluster, now) ?? outcome;
}

/**
 * A config can restart konnectivity's agents, so one that was lost since then must connect again. The agents run on
 * workers and under the tenant's policies, so one tenant's failure halts nobody else's rollout. Anyone can get a
 * server killed, so that fails no cluster: its previous config may have no memory limit.
 */
function checkAgents(cluster: MemberCluster, now: Date): Outcome | undefined {
  const lost = newFault(cluster, 'KonnectivityReady');
  if (lost?.status !== 'False') {
    return undefined;
  }
  if (hasRecentKill(cluster, now)) {
    return { state: 'Upgrading', message: SERVER_KILLED };
  }
  if (unheldSince(cluster, lost.lastTransitionTime, now) < AGENT_LIMIT_MS || !hasSettled(cluster, now)) {
    return { state: 'Upgrading', message: lost.message };
  }
  return { state: 'Failed', message: lost.message, isTenantFailure: true };
}

const isHeldByTenant = ({ reason }: Condition): boolean =>
  reason === 'Locked' || reason === 'WebhookCanBlock';

const pending = (cluster: MemberCluster): Condition[] =>
  cluster.conditions.filter(
    (one) => one.type.endsWith('UpToDate') && one.status === 'False' && !isGivenUp(cluster, one),
  );

/** The cluster's condition of a type, unless it is true or its fault is older than the config. */
const newFault = (cluster: MemberCluster, type: ConditionType): Condition | undefined =>
  cluster.conditions.find((one) => one.type === type && one.status !== 'True' && followsConfig(cluster, one));

/** A fault is reported before the steps of its plan run, so one from the instant that the wait ended is older. */
function followsConfig({ begunAt, configWait }: MemberCluster, { lastTransitionTime }: Condition): boolean {
  const faultAt = Date.parse(lastTransitionTime);
  const hasWaited = configWait !== undefined && configWait !== null;
  return faultAt >= Date.parse(begunAt ?? '') && (!hasWaited || faultAt > Date.parse(configWait.until ?? ''));
}

export const mayBlameConfig = (cluster: MemberCluster): boolean =>
  newFault(cluster, 'Ready') !== undefined && !hasTenantCause(cluster);

/** Whether a begun rollout waits for something that the cluster's tenant controls, and so must not keep others waiting. */
export const isConfigParked = (cluster: MemberCluster, now: Date): boolean =>
  cluster.held !== undefined ||
  hasOwnChange(cluster) ||
  cluster.failsHealthCheck === true ||
  pending(cluster).some((condition) => DEFERRALS.includes(condition.reason) || isHeldByTenant(condition)) ||
  hasTakenLong(cluster, now);

/** A config that waited for its window gets its full time from then on. */
const hasTakenLong = (cluster: MemberCluster, now: Date): boolean =>
  [cluster.begunAt, cluster.configWait?.until ?? cluster.begunAt].every(
    (at) => unheldSince(cluster, at, now) >= STALLED_MS,
  );
