/**
 * Adds machines to a running control plane one at a time: each gets its config once the previous one is a voter.
 * During creation all configs go out together, and Talos serializes the joins.
 */
import { mayAdd } from '../../quorum/check-membership-change';
import { type Decision, NOTHING } from '../model/cluster-plan';
import { isInService, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { QUORUM_MESSAGES, refusalOf } from './membership-change';
import { isVoter, stayingMachines } from '../observe/observe-departures';
import { observeMembership } from '../observe/observe-membership';
import { currentRejection, isSettling, mayTryConfig } from '../config/config-status';
import { isStartupOverdue } from '../remediation/unhealthy-machines';
import { installStep, whyNotInstall } from '../provision/plan-install';

/** Lists configured machines that are not etcd voters yet, and have not exceeded their startup timeout. */
export function joiningMachines(snapshot: ClusterSnapshot): readonly MachineView[] {
  const membership = observeMembership(snapshot);
  return stayingMachines(snapshot).filter((m) => {
    const since = m.configAppliedAt;
    const isOnItsWay = m.history.healthyAt === undefined || isSettling(snapshot, m);
    return (
      since !== undefined &&
      isOnItsWay &&
      currentRejection(m) === undefined &&
      !isVoter(membership, m.id) &&
      !isStartupOverdue(snapshot, m, since)
    );
  });
}

export function planJoins(snapshot: ClusterSnapshot): Decision {
  if (!isInService(snapshot) || !snapshot.cluster.hasSecrets) {
    return NOTHING;
  }
  const [joining] = joiningMachines(snapshot);
  const waiting = stayingMachines(snapshot)
    .filter(
      (m) =>
        m.facts?.contact === 'maintenance' &&
        !isSettling(snapshot, m) &&
        mayTryConfig(snapshot, m) &&
        whyNotInstall(snapshot, m) === undefined,
    )
    .sort((a, b) => (a.hostname < b.hostname ? -1 : 1));
  const again = waiting.find((m) => m.id === joining?.id);
  const next = again ?? waiting[0];
  if (joining !== undefined && again === undefined) {
    const others = waiting.map((m) => ({ on: m.hostname, message: `${joining.hostname} joins first` }));
    return { steps: [], holds: `${joining.hostname} is joining the control plane`, waiting: others };
  }
  if (next === undefined) {
    return NOTHING;
  }
  const { hostname } = next;
  const verdict = mayAdd(observeMembership(snapshot), { now: snapshot.now, changeInFlight: false });
  const holds = `${hostname} is about to join the control plane`;
  if (!verdict.allowed) {
    const message = `cannot join: ${QUORUM_MESSAGES[verdict.reason]}`;
    return {
      steps: [],
      holds,
      waiting: [{ on: hostname, message }],
      refused: [refusalOf('ApplyConfig', hostname, verdict)],
    };
  }
  const config = installStep(snapshot, next, 'joining the control plane, one machine at a time');
  return { steps: [{ ...config, disruptive: true }], holds, waiting: [] };
}
