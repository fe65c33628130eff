/** What has to be there before a part of Kubernetes is changed: its images, and a config that the machine takes. */
import { COMPONENT_NAMES } from '../kubernetes/components';
import { minorsUp } from '../version/parse-version';
import { NOTHING, type Contribution } from './cluster-plan';
import { livingMachines, type ClusterSnapshot, type MachineView } from './cluster-snapshot';
import { step } from './cluster-step';
import type { OpenComponent } from './observe-kubernetes';
import { currentRejection, waitsForReboot } from './config-status';

/** Images that could not be had are asked for again after this. */
export const PULL_AGAIN_MS = 60_000;
/** Who still uses what is dropped is looked up again after this: it is a long answer. */
export const LOOK_AGAIN_MS = 10 * 60_000;

/**
 * Why the first restart waits although everything could be had; until somebody asks for the upgrade all the same. Once an API
 * server has the new version, its users have met the worst.
 */
export function whyDropped(
  snapshot: ClusterSnapshot,
  { kubernetes: { images } }: MachineView,
): string | undefined {
  const { names, since } = images?.dropped ?? {};
  const { upgradeRetriedAt: accepted } = snapshot.cluster;
  const hasBegun = livingMachines(snapshot).some((m) => m.kubernetes.versions.apiServer === images?.version);
  return names === undefined ||
    since === undefined ||
    hasBegun ||
    (accepted !== undefined && accepted >= since)
    ? undefined
    : `somebody still uses ${names.join(', ')}, which Kubernetes ${images?.version} no longer has`;
}

export const waitingFor = (on: string, message: string): Contribution => ({
  steps: [],
  waiting: [{ on, message }],
});

/** Undefined: they are there. */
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
  if (facts?.contact !== 'configured' || facts.stage !== 'running') {
    return waitingFor(hostname, `its Kubernetes ${version} waits: it is not ready`);
  }
  const again = images?.failure === undefined ? LOOK_AGAIN_MS : PULL_AGAIN_MS;
  if (isLast && now.getTime() - images.at.getTime() < again) {
    const message =
      images.failure === undefined && dropped !== undefined
        ? `its Kubernetes ${version} waits: ${dropped}`
        : `it cannot have the images of Kubernetes ${version}: ${images.failure ?? ''}`;
    return waitingFor(hostname, message);
  }
  const because = `the images of Kubernetes ${version} come before any restart`;
  return { ...NOTHING, steps: [step('PullImages', hostname, because, { machineId, version })] };
}

/** An upgrade sends the whole config, so every other change must be applied and verified first. */
export function whyNoConfig(machine: MachineView): string | undefined {
  if (currentRejection(machine) !== undefined) {
    return 'it refuses its config';
  }
  if (waitsForReboot(machine)) {
    return 'its changed config waits for a reboot';
  }
  const isVerified = machine.configHash === machine.desiredConfigHash && machine.configChange === undefined;
  return isVerified ? undefined : 'its changed config comes first';
}

export function changeComponent(
  { machine, component, from }: OpenComponent,
  to: string,
  because: string,
): Contribution {
  const { id: machineId, hostname, role, facts } = machine;
  const minors = minorsUp(from, to);
  if (minors === undefined || minors > 1) {
    const message = `its ${COMPONENT_NAMES[component]} ${from} to ${to} would skip a minor`;
    return {
      ...waitingFor(hostname, message),
      refused: [{ action: 'UpgradeComponent', target: hostname, reason: 'MinorSkipped' }],
    };
  }
  // A kubelet that runs the version already is not restarted, and its health keeps its time.
  const isRestarted = component === 'kubelet' && facts?.kubernetesVersions?.kubelet !== to;
  const replaces = isRestarted ? facts?.services?.['kubelet']?.since : undefined;
  const fields = { machineId, component, from, to, ...(replaces !== undefined && { replaces }) };
  const upgrade = step('UpgradeComponent', hostname, because, fields);
  return { steps: [{ ...upgrade, disruptive: role === 'control-plane' }], waiting: [] };
}
