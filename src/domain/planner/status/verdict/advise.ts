/** Says who acts on an unhealthy control plane. A tenant gets no advice about machines that the platform runs. */
import { isOperatorPause } from '../../../access/pause-owner';
import { formatTime } from '../../../shared/format-time';
import type { ClusterSnapshot, MachineRequestView, MachineView } from '../../model/cluster-snapshot';
import type { Advice } from '../../model/verdict';
import { webhookThatBlocks } from '../../observe/health/observe-controllers';
import { planRemediation } from '../../remediation/plan-remediation';
import { adviseOnDoubtfulLoss } from '../advise-on-doubtful-loss';
import { adviseStarting } from '../advise-starting';
import { controlPlaneRequests } from '../../observe/supply/observe-move';
import { isProviderOffline } from '../../observe/supply/observe-requests';
import { isRunByPlatform } from '../../observe/supply/is-run-by-platform';
import { rebuildsFromSurvivor } from '../../remediation/plan-pair-recovery';
import { adviseOnUnreadBackup } from '../advise-on-unread-backup';

const platform = (next: string): Advice => ({ actor: 'platform', next });
const tenant = (next: string): Advice => ({ actor: 'tenant', next });

/** Nothing is repaired or restored while a cluster is on hold. */
export function adviseOnHold({ cluster: { pause, freeze, recovery } }: ClusterSnapshot): Advice | undefined {
  if (pause !== undefined && !isOperatorPause(pause)) {
    return { ...tenant('Resume the cluster: nothing is repaired while it is paused.'), action: 'resume' };
  }
  return (
    (pause ?? freeze ?? recovery) && platform('Repairs are on hold until a platform operator allows them.')
  );
}

export function adviseOnMachines(snapshot: ClusterSnapshot, failed: readonly MachineView[]): Advice {
  if (snapshot.cluster.managed) {
    return platform('The platform is responsible for the repair.');
  }
  const { refused = [] } = planRemediation(snapshot);
  const needsOwner = ({ requestId, hostname, kept, locked }: MachineView): boolean =>
    requestId === undefined ||
    kept !== undefined ||
    locked ||
    refused.some(({ target }) => target === hostname);
  return failed.some(needsOwner)
    ? tenant('Check the control-plane machines and their network.')
    : platform('The platform repairs or replaces machines that do not recover.');
}

export function adviseOnRestore(snapshot: ClusterSnapshot): Advice {
  const failure = snapshot.cluster.restore?.readFailure;
  if (failure !== undefined) {
    const { actor, next } = adviseOnUnreadBackup(snapshot, failure);
    return { actor, next: `The backup cannot be read: ${failure.message}. ${next}` };
  }
  const isRefused = (request: MachineRequestView): boolean =>
    request.machineId === undefined && (request.lastError !== undefined || isProviderOffline(request));
  if (!controlPlaneRequests(snapshot).every(isRefused) || controlPlaneRequests(snapshot).length === 0) {
    return { actor: 'nobody', next: 'The restore finishes by itself.' };
  }
  return snapshot.cluster.managed
    ? platform('The restore is waiting for a machine, which the platform must supply.')
    : tenant('The restore is waiting for a machine. Check the provider of the control plane.');
}

export function adviseOnQuorumLoss(snapshot: ClusterSnapshot): Advice {
  const { managed, backup } = snapshot.cluster;
  if (planRemediation(snapshot).steps.some((step) => step.type === 'Remediate' && step.restoreFrom)) {
    return platform('The platform rebuilds the control plane from the newest backup.');
  }
  if (rebuildsFromSurvivor(snapshot)) {
    return platform('The platform restores etcd from the member that still runs.');
  }
  const doubtful = adviseOnDoubtfulLoss(snapshot);
  if (doubtful !== undefined) {
    return managed ? platform(doubtful) : tenant(doubtful);
  }
  if (backup?.newest === undefined) {
    const next = 'There is no verified backup, so the lost machines must be recovered.';
    return managed ? platform(next) : tenant(next);
  }
  const next = `${adviseStarting(snapshot)}Restore the backup from ${formatTime(backup.newest.takenAt)}; later changes are lost.`;
  return { ...tenant(next), action: 'restore' };
}

export function adviseOnControllers(snapshot: ClusterSnapshot): Advice {
  if (webhookThatBlocks(snapshot, 'leases') !== undefined) {
    return tenant('Exclude kube-system from the webhook that the condition “Leaders elected” names.');
  }
  return snapshot.cluster.managed
    ? platform('The platform is responsible for finding the cause.')
    : tenant('Read the logs of those components.');
}

/** The agents run on the workers, so the tenant acts unless the platform supplies all of those. */
export function adviseOnAgents(snapshot: ClusterSnapshot): Advice {
  const isTenants =
    webhookThatBlocks(snapshot, 'system pods') !== undefined ||
    snapshot.machines.some((machine) => !isRunByPlatform(snapshot, machine));
  return isTenants
    ? tenant('Follow the advice of the condition “Konnectivity ready”.')
    : platform('The platform is responsible for the path to the workers.');
}

export const adviseOnFullEtcd = ({ cluster: { etcdUpkeep } }: ClusterSnapshot): Advice =>
  etcdUpkeep?.outcome === 'full' && etcdUpkeep.compactionFailed !== true
    ? tenant('Delete Kubernetes objects to free space.')
    : platform('The platform compacts and defragments etcd.');
