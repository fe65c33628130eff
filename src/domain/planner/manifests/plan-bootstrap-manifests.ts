/**
 * Updates CoreDNS, flannel, kube-proxy and their roles once the control plane is upgraded. Talos creates them at
 * bootstrap and never updates them. A failure blocks nothing else.
 */
import type { ConditionDraft } from '../../shared/condition';
import { firstFew } from '../../shared/first-few';
import { NOTHING, waitFor, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { step, type ClusterStep } from '../model/cluster-step';
import { isMachineReady } from '../observe/health/machine-health';
import { talosVersionState, knownVersionOf } from '../observe/changes/observe-talos-versions';
import type { ConditionReason } from '../../shared/condition-names';
import { heldReason, describeHold, rolloutHoldOf } from '../observe/changes/upgrade-hold';
import { activeMachines } from '../observe/supply/member-machines';
import type { BootstrapManifests } from '../model/stored/bootstrap';
import { isAttemptOver } from '../observe/changes/given-up';
import { compareVersions } from '../../versions/parse-version';

/** Bounds of the delay before bootstrap manifests are applied again. The delay equals the time since the first failure. */
export const SOONEST_AGAIN_MS = 10_000;
export const LATEST_AGAIN_MS = 10 * 60_000;

export const BOOTSTRAP_MANIFESTS = 'BootstrapManifestsUpToDate';
const WHAT = 'the bootstrap manifests';

/** The wanted release, or the oldest that a member runs once the attempt at that is over. */
function talosOfManifests(snapshot: ClusterSnapshot): string {
  const members = isAttemptOver(snapshot) ? activeMachines(snapshot) : [];
  const [oldest] = members
    .flatMap((machine) => (machine.role === 'control-plane' ? (knownVersionOf(machine) ?? []) : []))
    .sort(compareVersions);
  return oldest ?? snapshot.cluster.spec.talosVersion;
}

/** Whether the bootstrap manifests were applied for other versions, or came from a backup and have unknown versions. */
function areOld(snapshot: ClusterSnapshot): boolean {
  const { bootstrapManifests: made, bootstrappedAt, spec } = snapshot.cluster;
  const talosVersion = talosOfManifests(snapshot);
  const hasTalos =
    made?.talosVersion === talosVersion ||
    (isAttemptOver(snapshot) && compareVersions(made?.talosVersion ?? talosVersion, talosVersion) > 0);
  const isSame = hasTalos && made?.kubernetesVersion === spec.kubernetesVersion;
  return bootstrappedAt !== undefined && !isSame;
}

/**
 * Whether node-local DNS must follow a change of konnectivity. It waits for a ready worker, which also shows that Talos
 * has created CoreDNS.
 */
function isDnsOutdated(snapshot: ClusterSnapshot): boolean {
  const { konnectivity, bootstrapManifests: made } = snapshot.cluster;
  // A restore has cleared the record, and an update of the etcd that it is about to wipe would write a new one.
  if (snapshot.cluster.bootstrappedAt === undefined) {
    return false;
  }
  return made?.nodeLocalDns === true
    ? !konnectivity
    : konnectivity &&
        activeMachines(snapshot).some((m) => m.role === 'worker' && m.facts?.nodeReady === true);
}

/** Whether the update would restart system pods. After a restore the versions are unknown, and the update is part of it. */
const isUpgraded = (snapshot: ClusterSnapshot): boolean =>
  areOld(snapshot) && snapshot.cluster.bootstrapManifests !== undefined;

/** Bootstrap manifests are not updated while the upgrade is paused, aborted or outside the maintenance window. */
export const awaitsManifests = (snapshot: ClusterSnapshot): boolean =>
  areOld(snapshot) && rolloutHoldOf(snapshot) === undefined;

function mayTryAgain({ at, failure }: BootstrapManifests, now: Date): boolean {
  const failedFor = failure === undefined ? 0 : at.getTime() - failure.since.getTime();
  return now.getTime() - at.getTime() >= Math.min(LATEST_AGAIN_MS, Math.max(SOONEST_AGAIN_MS, failedFor));
}

export function planBootstrapManifests(snapshot: ClusterSnapshot): Contribution {
  const sync = planSync(snapshot);
  return sync.steps.length > 0 ? sync : { ...sync, steps: planDnsRestore(snapshot) };
}

/** Pods may have no DNS without the DaemonSet, so this waits for no upgrade and no maintenance window. */
function planDnsRestore(snapshot: ClusterSnapshot): ClusterStep[] {
  const { name, konnectivity, bootstrapManifests: made } = snapshot.cluster;
  const isExpected = konnectivity && made?.nodeLocalDns === true && made.withoutCoreDns !== true;
  const via = activeMachines(snapshot).find(
    ({ facts, factsAt }) =>
      facts?.networkAddons?.lacksLocalDns === true &&
      factsAt !== undefined &&
      factsAt > (made?.at ?? factsAt),
  );
  return isExpected && via !== undefined && mayTryAgain(made, snapshot.now)
    ? [
        step('RestoreNodeLocalDns', name, 'the DaemonSet of node-local DNS was deleted', {
          viaMachineId: via.id,
        }),
      ]
    : [];
}

function planSync(snapshot: ClusterSnapshot): Contribution {
  const { now, cluster } = snapshot;
  const made = cluster.bootstrapManifests;
  const failure = made?.failure;
  const isOld = areOld(snapshot);
  const isDue = isOld || failure !== undefined || isDnsOutdated(snapshot);
  const hold = rolloutHoldOf(snapshot)?.kind;
  if (!isDue || hold === 'paused' || (hold === 'window' && isUpgraded(snapshot))) {
    return NOTHING;
  }
  if (!isOld && made?.failure !== undefined && !mayTryAgain(made, now)) {
    return waitFor({ on: WHAT, cause: 'BootstrapManifests', error: made.failure.message });
  }
  // Update the bootstrap manifests without waiting for workers, which tolerate a newer kube-proxy and may stay down.
  const controlPlane = activeMachines(snapshot).filter(({ role }) => role === 'control-plane');
  const talosVersion = talosOfManifests(snapshot);
  const via = controlPlane.find((machine) => talosVersionState(machine, talosVersion) === 'current');
  if (via === undefined || !controlPlane.every((machine) => isUpToDate(snapshot, machine))) {
    return NOTHING;
  }
  const change = failure === undefined ? 'CoreDNS follows the konnectivity setting' : 'some manifests failed';
  const because = isOld ? 'the control plane is up to date' : change;
  return {
    steps: [step('SyncBootstrapManifests', cluster.name, because, { viaMachineId: via.id, talosVersion })],
    waiting: [],
  };
}

/** The machine config must be current too, because Talos renders the bootstrap manifests from it. */
function isUpToDate(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { kubernetes, facts, configHash, desiredConfigHash } = machine;
  const { talosVersion, kubernetesVersion } = snapshot.cluster.spec;
  return (
    (talosVersionState(machine, talosVersion) === 'current' || isAttemptOver(snapshot)) &&
    Object.values(kubernetes.versions).every((version) => version === kubernetesVersion) &&
    kubernetes.sent === undefined &&
    facts?.kubernetesReady === true &&
    isMachineReady(machine) &&
    configHash === desiredConfigHash &&
    machine.configChange === undefined
  );
}

/** Outdated bootstrap manifests keep running, so they do not affect Ready. */
export function bootstrapManifestConditions(snapshot: ClusterSnapshot): ConditionDraft[] {
  const { bootstrappedAt, bootstrapManifests: made, spec } = snapshot.cluster;
  const draft = (status: 'True' | 'False', reason: ConditionReason, message: string): ConditionDraft[] => [
    { type: BOOTSTRAP_MANIFESTS, status, reason, message },
  ];
  if (bootstrappedAt === undefined) {
    return [];
  }
  const versions = `Talos ${talosOfManifests(snapshot)} and Kubernetes ${spec.kubernetesVersion}`;
  if (areOld(snapshot)) {
    const message = `${WHAT} are not yet updated for ${versions}`;
    const hold = rolloutHoldOf(snapshot);
    return hold === undefined
      ? draft('False', 'Outdated', message)
      : draft('False', heldReason(hold), `${message}: ${describeHold(hold)}`);
  }
  if (made?.failure !== undefined) {
    return draft('False', 'ManifestFailed', made.failure.message);
  }
  const kept = made?.kept ?? [];
  const others = kept.length === 0 ? '' : `, except for fields with other managers: ${firstFew(kept)}`;
  return draft('True', 'UpToDate', `${WHAT} are up to date for ${versions}${others}`);
}
