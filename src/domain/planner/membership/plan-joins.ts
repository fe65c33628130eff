/**
 * Adds machines to a running control plane one at a time: each gets its config once the previous one is a voter.
 * During creation all configs go out together, and etcd admits one learner at a time.
 */
import { mayAdd } from '../../quorum/check-membership-change';
import { NOTHING, waitFor, type Decision } from '../model/cluster-plan';
import { isInService, type ClusterSnapshot } from '../model/cluster-snapshot';
import { refusalOf } from '../disruption/membership-change';
import { stayingControlPlane } from '../observe/etcd/control-plane-removals';
import { observeMembership } from '../observe/etcd/observe-membership';
import { isSettling, mayTryConfig } from '../observe/changes/config-status';
import { installStep, whyNotInstall } from '../disruption/plan-install';
import { joiningMachines } from '../observe/etcd/joining-machines';
import { findReleaseTester } from '../observe/supply/successor-failure';
import { planPromotion } from './plan-promotion';
import type { Wait } from '../model/wait';
import { findReleaseReplacement } from '../observe/changes/release-replacement';

export function planJoins(snapshot: ClusterSnapshot): Decision {
  if (!snapshot.cluster.hasSecrets) {
    return NOTHING;
  }
  if (!isInService(snapshot)) {
    return planPromotion(snapshot);
  }
  const [joining] = joiningMachines(snapshot);
  const { isRebuild = false, successor } = findReleaseReplacement(snapshot) ?? {};
  const waiting = stayingControlPlane(snapshot)
    .filter(
      (m) =>
        m.facts?.contact === 'maintenance' &&
        !(isRebuild && m === successor) &&
        !isSettling(snapshot, m) &&
        mayTryConfig(snapshot, m) &&
        whyNotInstall(snapshot, m) === undefined,
    )
    .sort((a, b) => (a.hostname < b.hostname ? -1 : 1));
  const again = waiting.find((m) => m.id === joining?.id);
  const next = again ?? waiting[0];
  if (joining !== undefined && again === undefined) {
    const others = waiting.map((m): Wait => ({
      on: m.hostname,
      cause: 'JoinQueued',
      other: joining.hostname,
    }));
    return { steps: [], holds: `${joining.hostname} is joining the control plane`, waiting: others };
  }
  if (next === undefined) {
    return NOTHING;
  }
  const { hostname } = next;
  const tester = findReleaseTester(snapshot);
  if (tester !== undefined && tester !== next) {
    return waitFor({ on: hostname, cause: 'ReleaseTrial', other: tester.hostname });
  }
  const verdict = mayAdd(observeMembership(snapshot), { now: snapshot.now, changeInFlight: false });
  const holds = `${hostname} is about to join the control plane`;
  if (!verdict.allowed) {
    return {
      steps: [],
      holds,
      waiting: [{ on: hostname, cause: 'QuorumRule', change: 'join', refusal: verdict.reason }],
      refused: [refusalOf('ApplyConfig', hostname, verdict)],
    };
  }
  const config = installStep(snapshot, next, 'joining the control plane, one machine at a time');
  return { steps: [{ ...config, disruptive: true }], holds, waiting: [] };
}
