/**
 * The template names the wanted Talos release. A halt, an abort or a withdrawal ends the attempt at it. The machines then
 * stay on the releases that they run, and nothing waits for their upgrade.
 */
import { isWithin, kubernetesRange } from '../../../versions/kubernetes-range';
import { SHIPPED_RELEASES } from '../../../versions/shipped-releases';
import type { ClusterSnapshot } from '../../model/cluster-snapshot';
import { memberMachines } from '../supply/member-machines';
import { knownVersionOf, observeRollout } from './observe-talos-versions';
import { upgradeHoldOf } from './requested-hold';

const isHaltedOrAborted = (snapshot: ClusterSnapshot): boolean =>
  observeRollout(snapshot).isHalted || upgradeHoldOf(snapshot)?.kind === 'aborted';

/** Whether no machine gets the wanted release until a person starts a new attempt. */
export const isAttemptOver = (snapshot: ClusterSnapshot): boolean =>
  isHaltedOrAborted(snapshot) || observeRollout(snapshot).isWithdrawn;

/** A halt or an abort from before 0.9.0 holds all other changes, because upgrading Quorate must reboot no machine. */
export const holdsOtherChanges = (snapshot: ClusterSnapshot): boolean =>
  snapshot.cluster.takesBackSince === undefined && isHaltedOrAborted(snapshot);

/** Whether the cluster goes on without the wanted release. */
export const isGivenUp = (snapshot: ClusterSnapshot): boolean =>
  isAttemptOver(snapshot) && !holdsOtherChanges(snapshot);

/** Whether the Kubernetes upgrade needs a Talos upgrade that will not come. */
export function isKubernetesLeftWaiting(snapshot: ClusterSnapshot): boolean {
  if (!isGivenUp(snapshot)) {
    return isAttemptOver(snapshot);
  }
  return memberMachines(snapshot)
    .filter(({ locked }) => !locked)
    .flatMap(
      (machine) => kubernetesRange(knownVersionOf(machine) ?? '', { catalogue: SHIPPED_RELEASES }) ?? [],
    )
    .some((range) => !isWithin(range, snapshot.cluster.spec.kubernetesVersion));
}
