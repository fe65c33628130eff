/**
 * The state of a cluster in the rollout of a platform config. The cluster has that config while it is `Upgrading` or
 * `Done`, and returns to its previous one in every other state.
 */
import type { Fault } from '../planner/model/change-report';
import { blameOf } from '../planner/observe/changes/blame';
import { unheldMs } from '../planner/status/verdict/record-holds';
import { HOUR_MS } from '../shared/units';
import { done, failed, type MemberCheck, type MemberCluster, type Outcome } from './fleet-member';
import { ANOTHER_CHANGE, NOT_REPORTED } from './member-waits';

/** A cluster that takes this long makes room for others. */
const STALLED_MS = HOUR_MS;

/** Undefined if the cluster still waits for its turn. */
export function evaluateConfigMember({
  state,
  cluster,
  isAborted,
  isHalted,
}: MemberCheck): Outcome | undefined {
  if (isAborted) {
    return { state: 'Skipped', cause: 'Aborted', message: 'the cluster keeps its previous config' };
  }
  if (state === 'Waiting') {
    return undefined;
  }
  const outcome = checkRollout(cluster);
  return outcome.state === 'Upgrading' && isHalted
    ? { state: 'Waiting', message: 'the rollout has halted' }
    : outcome;
}

export function whyConfigWaits({ held, report }: MemberCluster): string | undefined {
  if (held !== undefined || report === undefined) {
    return held ?? NOT_REPORTED;
  }
  return report.config.isBusy ? ANOTHER_CHANGE : undefined;
}

export const mayBlameConfig = ({ hasChanged }: MemberCluster, fault: Fault): boolean =>
  blameOf(fault, hasChanged) !== 'tenant';

function checkRollout(cluster: MemberCluster): Outcome {
  const { report, held } = cluster;
  if (report === undefined || held !== undefined) {
    return { state: 'Upgrading', message: held ?? '' };
  }
  const { progress, fault, message } = report.config;
  if (fault !== undefined) {
    // A tenant's own fault must not halt the rollout for everyone, so the cluster tries again when that is over.
    return mayBlameConfig(cluster, fault)
      ? failed(cluster, fault)
      : { state: 'Waiting', message: ANOTHER_CHANGE };
  }
  return progress === 'done' ? done(report) : { state: 'Upgrading', message };
}

/** Whether a begun rollout waits for something that the cluster's tenant controls, and so must not keep others waiting. */
export const isConfigParked = (cluster: MemberCluster, now: Date): boolean =>
  cluster.held !== undefined ||
  cluster.hasChanged ||
  cluster.report?.config.progress === 'deferred' ||
  cluster.report?.config.waitsFor === 'tenant' ||
  hasTakenLong(cluster, now);

/** A config that waited for its window gets its full time from then on. The time under a hold does not count. */
const hasTakenLong = (
  { begunAt, verdict: { configWait, heldPeriods = [] } }: MemberCluster,
  now: Date,
): boolean =>
  begunAt !== undefined &&
  [begunAt, new Date(configWait?.until ?? begunAt)].every(
    (at) => unheldMs(heldPeriods, at, now) >= STALLED_MS,
  );
