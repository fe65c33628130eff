/** Preconditions for upgrading a Kubernetes component: its images, and a config that the machine accepts. */
import { COMPONENT_NAMES, type KubernetesComponent } from '../../kubernetes/components';
import { minorsUp } from '../../versions/parse-version';
import { NOTHING, waitFor, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import type { OpenComponent } from '../observe/changes/observe-kubernetes';
import { currentRejection } from '../observe/changes/config-status';
import { waitsForReboot } from '../observe/changes/waits-for-reboot';
import { activeMachines } from '../observe/supply/member-machines';

export const PULL_RETRY_MS = 60_000;
/** The interval between checks for clients of removed Kubernetes APIs. Each check reads a large metrics response. */
export const RECHECK_MS = 10 * 60_000;

/**
 * Explains that a Kubernetes upgrade is blocked because clients still use APIs that it removes. A retry overrides the
 * block, and it no longer applies once an API server runs the new version.
 */
export function whyDropped(
  snapshot: ClusterSnapshot,
  { kubernetes: { images } }: MachineView,
): string | undefined {
  const { names, since } = images?.dropped ?? {};
  const { upgradeRetriedAt: accepted } = snapshot.cluster;
  const hasBegun = activeMachines(snapshot).some((m) => m.kubernetes.versions.apiServer === images?.version);
  return names === undefined ||
    since === undefined ||
    hasBegun ||
    (accepted !== undefined && accepted >= since)
    ? undefined
    : `clients still use ${names.join(', ')}, removed in Kubernetes ${images?.version}`;
}

/** Plans pulling the images for a Kubernetes upgrade. Undefined once the machine has them. */
export function pullImages(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  version: string,
): Contribution | undefined {
  const { now } = snapshot;
  const { id: machineId, hostname, kubernetes, facts } = machine;
  const { images } = kubernetes;
  const isLast = images?.version === version;
  const dropped = isLast ? whyDropped(snapshot, machine) : undefined;
  if (isLast && images.failure === undefined && dropped === undefined) {
    return undefined;
  }
  const blocked = (why: string): Contribution =>
    waitFor({ on: hostname, cause: 'ComponentBlocked', work: `the upgrade to Kubernetes ${version}`, why });
  if (facts?.contact !== 'configured' || facts.stage !== 'running') {
    return blocked('the machine is not ready');
  }
  const again = images?.failure === undefined ? RECHECK_MS : PULL_RETRY_MS;
  if (isLast && now.getTime() - images.at.getTime() < again) {
    return images.failure === undefined
      ? blocked(dropped ?? '')
      : waitFor({ on: hostname, cause: 'ImagesMissing', error: images.failure });
  }
  const because = `pre-pulling the images for Kubernetes ${version}`;
  return { ...NOTHING, steps: [step('PullImages', hostname, because, { machineId, version })] };
}

/** A Kubernetes upgrade sends the whole machine config, so every other config change must be verified first. */
export function whyNoConfig(machine: MachineView): string | undefined {
  if (currentRejection(machine) !== undefined) {
    return 'the machine rejected its config';
  }
  if (waitsForReboot(machine)) {
    return 'a config change is waiting for a reboot';
  }
  const isVerified = machine.configHash === machine.desiredConfigHash && machine.configChange === undefined;
  return isVerified ? undefined : 'a config change must be applied first';
}

export function changeComponent(
  { machine, component, from }: OpenComponent,
  to: string,
  because: string,
  others: readonly KubernetesComponent[] = [],
): Contribution {
  const { id: machineId, hostname, role, facts } = machine;
  const minors = minorsUp(from, to);
  if (minors === undefined || minors > 1) {
    return {
      ...waitFor({ on: hostname, cause: 'MinorSkipped', product: COMPONENT_NAMES[component], from, to }),
      refused: [{ action: 'UpgradeComponent', target: hostname, reason: 'MinorSkipped' }],
    };
  }
  // A kubelet already on the target version does not restart, so its health timestamp stays the same.
  const isRestarted = [component, ...others].includes('kubelet') && facts?.kubernetesVersions?.kubelet !== to;
  const replaces = isRestarted ? facts?.services?.['kubelet']?.since : undefined;
  if (facts?.kubernetesVersions?.kubelet !== undefined && isRestarted && replaces === undefined) {
    return waitFor({
      on: hostname,
      cause: 'ComponentBlocked',
      work: 'the kubelet upgrade',
      why: "the kubelet's state is unknown",
    });
  }
  const fields = {
    machineId,
    component,
    from,
    to,
    ...(others.length > 0 && { others }),
    ...(replaces !== undefined && { replaces }),
  };
  const upgrade = step('UpgradeComponent', hostname, because, fields);
  return { steps: [{ ...upgrade, disruptive: role === 'control-plane' }], waiting: [] };
}
