/**
 * Brings machines into a living control plane one at a time: the next one is given its config only when the one before is
 * a voter and etcd can take another. While a cluster is made the configs go out at once, and Talos lets one join at a time.
 */
import { whyNotJoin } from '../machine/judge-join';
import { mayAdd } from '../quorum/judge-membership-change';
import type { Decision } from './choose-disruption';
import { NOTHING } from './cluster-plan';
import { isLiving, type ClusterSnapshot, type MachineView } from './cluster-snapshot';
import { QUORUM_WORDS, refusalOf } from './membership-change';
import { isVoter, stayingMachines } from './observe-departures';
import { observeMembership } from './observe-membership';
import { currentRejection, isSettling, mayTryConfig } from './config-status';
import { STARTUP_LIMIT_MS } from './unhealthy-machines';
import { installStep } from './plan-install';

/** It has its config and is not a voter yet; what takes too long is no joining any more. */
export function joiningMachines(snapshot: ClusterSnapshot): readonly MachineView[] {
  const membership = observeMembership(snapshot);
  return stayingMachines(snapshot).filter((m) => {
    const since = m.configAppliedAt?.getTime();
    const isOnItsWay = m.history.healthyAt === undefined || isSettling(snapshot, m);
    return (
      since !== undefined &&
      isOnItsWay &&
      currentRejection(m) === undefined &&
      !isVoter(membership, m.id) &&
      snapshot.now.getTime() - since < STARTUP_LIMIT_MS
    );
  });
}

export function planJoins(snapshot: ClusterSnapshot): Decision {
  if (!isLiving(snapshot) || !snapshot.cluster.hasSecrets) {
    return NOTHING;
  }
  const [joining] = joiningMachines(snapshot);
  const waiting = stayingMachines(snapshot)
    .filter(
      (m) =>
        m.facts?.contact === 'maintenance' &&
        !isSettling(snapshot, m) &&
        mayTryConfig(snapshot, m) &&
        whyNotJoin(m.facts, snapshot.cluster.spec.talosVersion) === undefined,
    )
    .sort((a, b) => (a.hostname < b.hostname ? -1 : 1));
  const again = waiting.find((m) => m.id === joining?.id);
  const next = again ?? waiting[0];
  if (joining !== undefined && again === undefined) {
    const others = waiting.map((m) => ({ on: m.hostname, message: `it joins after ${joining.hostname}` }));
    return { steps: [], holds: `${joining.hostname} is joining the control plane`, waiting: others };
  }
  if (next === undefined) {
    return NOTHING;
  }
  const { hostname } = next;
  const verdict = mayAdd(observeMembership(snapshot), { now: snapshot.now, changeInFlight: false });
  const holds = `${hostname} is to join the control plane`;
  if (!verdict.allowed) {
    const message = `it does not join: ${QUORUM_WORDS[verdict.reason]}`;
    return {
      steps: [],
      holds,
      waiting: [{ on: hostname, message }],
      refused: [refusalOf('ApplyConfig', hostname, verdict)],
    };
  }
  const config = installStep(snapshot, next, 'it joins the control plane; one machine at a time');
  return { steps: [{ ...config, disruptive: true }], holds, waiting: [] };
}
