/**
 * Talos makes CoreDNS, flannel, kube-proxy and their roles once, when a cluster is new, and never changes them. When the
 * control plane has come to its versions they are brought to what Talos makes by now. Nothing waits for one that fails.
 */
import type { ConditionDraft } from '../shared/condition';
import { firstFew } from '../shared/first-few';
import { NOTHING, type Contribution } from './cluster-plan';
import { livingMachines, type ClusterSnapshot, type MachineView } from './cluster-snapshot';
import { step } from './cluster-step';
import { heldReason, heldWords, upgradeHoldOf } from './hold-upgrades';
import { isMachineReady } from './machine-health';
import { standingOf } from './observe-talos-versions';
import { waitingFor } from './prepare-component';

/** What fails is tried again after as long as it has been failing, but neither sooner nor later than this. */
export const SOONEST_AGAIN_MS = 10_000;
export const LATEST_AGAIN_MS = 10 * 60_000;

/** The condition that tells of them. */
export const BOOTSTRAP_MANIFESTS = 'BootstrapManifestsUpToDate';
const WHAT = 'the manifests of Talos';

/** Made for other versions than the cluster is asked to have; those of a backup are as old as nobody knows. */
function areOld({ cluster: { bootstrapManifests: made, bootstrappedAt, spec } }: ClusterSnapshot): boolean {
  const isSame =
    made?.talosVersion === spec.talosVersion && made.kubernetesVersion === spec.kubernetesVersion;
  return bootstrappedAt !== undefined && !isSame;
}

/** Of an upgrade that somebody holds nothing is waited for. */
export const awaitsManifests = (snapshot: ClusterSnapshot): boolean =>
  areOld(snapshot) && upgradeHoldOf(snapshot) === undefined;

export function planBootstrapManifests(snapshot: ClusterSnapshot): Contribution {
  const { now, cluster } = snapshot;
  const { failure, at = now } = cluster.bootstrapManifests ?? {};
  const isOld = areOld(snapshot);
  if ((!isOld && failure === undefined) || upgradeHoldOf(snapshot)?.kind === 'paused') {
    return NOTHING;
  }
  const failedFor = failure === undefined ? 0 : at.getTime() - failure.since.getTime();
  const pause = Math.min(LATEST_AGAIN_MS, Math.max(SOONEST_AGAIN_MS, failedFor));
  if (!isOld && now.getTime() - at.getTime() < pause) {
    return waitingFor(WHAT, failure?.message ?? '');
  }
  // Workers are not waited for: what runs on them bears a newer kube-proxy, and one may be away for long.
  const controlPlane = livingMachines(snapshot).filter(({ role }) => role === 'control-plane');
  const [via] = controlPlane;
  if (via === undefined || !controlPlane.every((machine) => isUpToDate(snapshot, machine))) {
    return NOTHING;
  }
  const because = isOld ? 'the control plane has its versions' : 'some of them failed';
  return {
    steps: [step('SyncBootstrapManifests', cluster.name, because, { viaMachineId: via.id })],
    waiting: [],
  };
}

/** With its config as well: Talos makes them from that. */
function isUpToDate(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { kubernetes, facts, configHash, desiredConfigHash } = machine;
  const { talosVersion, kubernetesVersion } = snapshot.cluster.spec;
  return (
    standingOf(machine, talosVersion) === 'current' &&
    Object.values(kubernetes.versions).every((version) => version === kubernetesVersion) &&
    kubernetes.sent === undefined &&
    facts?.kubernetesReady === true &&
    isMachineReady(machine) &&
    configHash === desiredConfigHash &&
    machine.configChange === undefined
  );
}

/** Apart from Ready: what is in the cluster goes on as it is. */
export function judgeBootstrapManifests(snapshot: ClusterSnapshot): ConditionDraft[] {
  const { bootstrappedAt, bootstrapManifests: made, spec } = snapshot.cluster;
  const draft = (status: 'True' | 'False', reason: string, message: string): ConditionDraft[] => [
    { type: BOOTSTRAP_MANIFESTS, status, reason, message },
  ];
  if (bootstrappedAt === undefined) {
    return [];
  }
  const versions = `Talos ${spec.talosVersion} and Kubernetes ${spec.kubernetesVersion}`;
  if (areOld(snapshot)) {
    const message = `${WHAT} are not yet those of ${versions}`;
    const hold = upgradeHoldOf(snapshot);
    return hold === undefined
      ? draft('False', 'Outdated', message)
      : draft('False', heldReason(hold), `${message}: ${heldWords(hold)}`);
  }
  if (made?.failure !== undefined) {
    return draft('False', 'ManifestFailed', made.failure.message);
  }
  const kept = made?.kept ?? [];
  const others = kept.length === 0 ? '' : `, but for what others have set: ${firstFew(kept)}`;
  return draft('True', 'UpToDate', `${WHAT} are those of ${versions}${others}`);
}
