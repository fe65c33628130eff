/** Derives a cluster's state from its snapshot and conditions. */
import { areManifestsDone } from '../manifests/plan-manifests';
import type { ClusterState } from '../model/cluster-plan';
import { controlPlaneSet, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import type { ClusterStep } from '../model/cluster-step';
import { areWorkersComplete } from './cluster-conditions';
import { REBUILD_ACTOR } from '../observe/etcd/observe-restore';
import { awaitsNewMembers, isScaling, isSized } from './size-conditions';
import { isMachineReady } from '../observe/health/machine-health';
import { observeConfigChange } from '../observe/changes/observe-config-change';
import { isConfigInDoubt } from '../observe/changes/open-trials';
import { isGivingUpLease } from '../observe/changes/judge-trial';
import { isUpgrading } from '../observe/changes/observe-talos-versions';
import { findReleaseReplacement } from '../observe/changes/release-replacement';
import { awaitsManifests } from '../manifests/plan-bootstrap-manifests';
import type { ConditionDraft } from '../../shared/condition';
import { isTrue, isDone, UPGRADES, hasStopped } from './condition-queries';
import { leavingMembers } from '../observe/supply/member-machines';
import { PROVIDER_LIMIT_MS } from './causes/supply-causes';
import { CONFIG_HALTS } from '../config/config-conditions';
import { machinesToRenew, mayNotBoot } from '../observe/changes/observe-renewal';

/** Whether a Kubernetes component is restarting on a machine, whose API server may then be briefly unavailable. */
export const isRestarting = ({ machines }: ClusterSnapshot): boolean =>
  machines.some(
    ({ gone, kubernetes: { sent } }) => !gone && sent !== undefined && sent.failure === undefined,
  );

/** Whether the only unready control-plane machines are those that restart components for a config change. */
function isReconfiguring(snapshot: ClusterSnapshot): boolean {
  const unready = snapshot.machines.filter((m) => m.role === 'control-plane' && !isMachineReady(m));
  return (
    unready.length > 0 &&
    unready.every(
      (m) => observeConfigChange(snapshot, m)?.outcome === 'pending' || isGivingUpLease(snapshot, m),
    )
  );
}

const isRequestedRestore = ({ cluster: { restore }, now }: ClusterSnapshot): boolean =>
  restore !== undefined &&
  restore.by !== REBUILD_ACTOR &&
  now.getTime() - restore.at.getTime() < PROVIDER_LIMIT_MS;

/** Before a cluster is in service, its control-plane machines take a config together. It must not enter service meanwhile. */
export function isTooEarlyForService(snapshot: ClusterSnapshot, steps: readonly ClusterStep[]): boolean {
  const isChanging = (machine: MachineView): boolean =>
    steps.some((one) => one.type === 'ApplyConfig' && one.mode === 'live' && one.machineId === machine.id) ||
    observeConfigChange(snapshot, machine)?.outcome === 'pending';
  return (
    !snapshot.cluster.wasReady &&
    snapshot.machines.filter((m) => m.role === 'control-plane' && isChanging(m)).length > 1
  );
}

/** A cluster that was Ready once becomes Degraded, never Provisioning again. */
export function stateOf(snapshot: ClusterSnapshot, conditions: readonly ConditionDraft[]): ClusterState {
  const { cluster, requests, machines } = snapshot;
  const isRolling = conditions.some(({ type, reason }) => UPGRADES.includes(type) && reason === 'Upgrading');
  const upgrading = machines.find(isUpgrading);
  if (upgrading?.upgrade?.kind === 'config' || upgrading?.upgrade?.kind === 'renewal') {
    return 'Updating';
  }
  if (upgrading !== undefined || isRestarting(snapshot) || (isTrue(conditions, 'Ready') && isRolling)) {
    return 'Upgrading';
  }
  if (isReconfiguring(snapshot) && !isTrue(conditions, 'Ready')) {
    return 'Updating';
  }
  if (isScaling(snapshot) || (!isTrue(conditions, 'Ready') && awaitsNewMembers(snapshot))) {
    return 'Scaling';
  }
  // A successor makes up the number of ready machines before the member that a release has broken has left.
  if (isTrue(conditions, 'Ready') && findReleaseReplacement(snapshot) === undefined) {
    return 'Ready';
  }
  if ((cluster.bootstrappedAt !== undefined || cluster.restore !== undefined) && cluster.wasReady) {
    // A restore that a user requested is planned downtime, unless it takes too long.
    return isRequestedRestore(snapshot) ? 'Updating' : 'Degraded';
  }
  return requests.length === 0 && machines.length === 0 ? 'Pending' : 'Provisioning';
}

/** Whether the step only asks again if a worker may leave. Such steps can follow each other for weeks. */
export const pollsRemoval = (snapshot: ClusterSnapshot, { type, target }: ClusterStep): boolean =>
  (type === 'DrainNode' || type === 'RunHealthChecks') &&
  leavingMembers(snapshot).some(({ hostname }) => hostname === target);

/** Talos renders the bootstrap manifests from the config, so they wait with a halted rollout of that, or of Kubernetes. */
export const areManifestsHeld = (conditions: readonly ConditionDraft[]): boolean =>
  hasStopped(conditions, 'KubernetesUpToDate') ||
  conditions.some(({ reason }) => CONFIG_HALTS.includes(reason));

/** The waiver of a backup ends with its operation, and the reboot of an only member needs it. */
const renewalUsesWaiver = (snapshot: ClusterSnapshot): boolean =>
  snapshot.cluster.unprotectedUpgrade &&
  controlPlaneSet(snapshot)?.replicas === 1 &&
  machinesToRenew(snapshot).some((machine) => !mayNotBoot(machine));

/** Whether all requested changes to the cluster are done, except for those that wait for a user. */
export function isConverged(snapshot: ClusterSnapshot, conditions: readonly ConditionDraft[]): boolean {
  return (
    snapshot.cluster.restore === undefined &&
    areWorkersComplete(snapshot) &&
    isDone(conditions, 'ConfigUpToDate') &&
    !isConfigInDoubt(snapshot) &&
    UPGRADES.every((type) => isDone(conditions, type)) &&
    (areManifestsHeld(conditions) || !awaitsManifests(snapshot)) &&
    isSized(snapshot) &&
    !renewalUsesWaiver(snapshot) &&
    areManifestsDone(snapshot)
  );
}
