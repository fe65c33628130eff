/** A failed successor stays only if the old machine is broken too, and a reboot has not cured that. */
import { hasOutage } from '../../../machines/machine-outages';
import { headcount } from '../../../quorum/etcd-membership';
import { mayDisrupt } from '../../../quorum/check-membership-change';
import { isProtected, type ClusterSnapshot, type MachineView } from '../../model/cluster-snapshot';
import { pendingRun } from '../changes/observe-installed-image';
import { isVoter, memberOf } from '../etcd/control-plane-removals';
import { observeMembership } from '../etcd/observe-membership';
import { hasTimedOut } from '../health/has-timed-out';
import { whyNeeded } from '../health/needed-machines';
import { hasWorkingComponents } from '../health/observe-components';
import { isOverloaded } from '../health/observe-overload';
import { UNHEALTHY_LIMIT_MS } from '../health/unhealthy-machines';
import { findSuccessorFailure } from './successor-failure';

export interface BrokenPredecessor {
  readonly machine: MachineView;
  readonly since: Date;
  readonly wasRebooted: boolean;
}

/** Finds the old machine whose reboot comes before the choice between it and a failed successor. */
export function findBrokenPredecessor(snapshot: ClusterSnapshot): BrokenPredecessor | undefined {
  const { failed, olds = [] } = findSuccessorFailure(snapshot) ?? {};
  if (failed?.machine === undefined || whyNeeded(snapshot, failed.machine) === undefined) {
    return undefined;
  }
  return olds.flatMap((old) => (mayBeCured(snapshot, old) ? (describe(snapshot, old) ?? []) : []))[0];
}

/** A reboot would start an installed image, and removes no load. */
const mayBeCured = (snapshot: ClusterSnapshot, old: MachineView): boolean =>
  !hasWorkingComponents(old) &&
  !isProtected(old) &&
  !isOverloaded(old) &&
  pendingRun(old) === undefined &&
  mayRestart(snapshot, old);

/** Of two voters, the reboot of either interrupts the API, as that of an only member does. Its data stays. */
function mayRestart(snapshot: ClusterSnapshot, old: MachineView): boolean {
  const membership = observeMembership(snapshot);
  if (!membership.known || !isVoter(membership, old.id)) {
    return false;
  }
  const { n, healthy } = headcount(membership.members);
  const terms = { now: snapshot.now, changeInFlight: false, singleMemberCovered: false };
  return n === 2
    ? healthy === 2 && hasOutage(old, 'kubernetes')
    : mayDisrupt(membership, memberOf(membership, old.id)?.id ?? '', terms).allowed;
}

function describe(snapshot: ClusterSnapshot, machine: MachineView): BrokenPredecessor | undefined {
  const { repair, history } = machine;
  const since = (history.outages?.serving ?? history.outages?.pods)?.since ?? snapshot.now;
  const restartedAt = repair?.action === 'Reboot' || repair?.action === 'PowerCycle' ? repair.at : undefined;
  if (restartedAt === undefined) {
    return { machine, since, wasRebooted: false };
  }
  if (!hasTimedOut(snapshot, restartedAt, UNHEALTHY_LIMIT_MS)) {
    return { machine, since, wasRebooted: true };
  }
  // A fault that returns after each reboot gets only one.
  const { successors = [] } = findSuccessorFailure(snapshot) ?? {};
  const isEarlier = successors.every((one) => restartedAt < (one.machine?.firstSeenAt ?? snapshot.now));
  return isEarlier ? { machine, since, wasRebooted: false } : undefined;
}
