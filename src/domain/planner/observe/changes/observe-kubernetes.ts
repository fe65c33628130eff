/** Compares each machine's Kubernetes components with the target version. */
import { COMPONENTS, type KubernetesComponent } from '../../../kubernetes/components';
import { oncePer } from '../../../shared/once-per';
import { compareVersions, minorsUp, sameVersion } from '../../../versions/parse-version';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { kubernetesTrial } from './change-trials';
import { judgeTrial, type TrialProblem } from './judge-trial';
import { hasCrashingComponent } from '../../../machines/component-runs';
import { sentComponents, whyNotUpgraded } from './verify-components';
import { memberMachines } from '../supply/member-machines';
import { isDepartureUnderWay } from '../../../machines/departure';
import { isMachineReady } from '../health/machine-health';

export interface OpenComponent {
  readonly machine: MachineView;
  readonly component: KubernetesComponent;
  /** The Kubernetes component's version in the machine's current config. */
  readonly from: string;
}

export interface KubernetesRollout {
  readonly target: string;
  /** Kubernetes components still to upgrade, in upgrade order and then by hostname. Includes those of locked machines. */
  readonly open: readonly OpenComponent[];
  /** Machines with a Kubernetes component upgrade whose outcome is not known yet. */
  readonly inFlight: readonly MachineView[];
  /** Machines on which a Kubernetes component's upgrade failed. Any of them halts the upgrade. */
  readonly failed: readonly MachineView[];
  /** Machines with a Kubernetes component that is newer than the target. It is not downgraded. */
  readonly ahead: readonly MachineView[];
}

export const observeKubernetes = oncePer((snapshot: ClusterSnapshot): KubernetesRollout => {
  // A machine without a config needs no Kubernetes upgrade: it joins with the versions that the others run.
  const machines = memberMachines(snapshot)
    .filter(
      (m) =>
        m.installation === 'ConfigApplied' &&
        (!isDepartureUnderWay(m.departure) || followsUpgrade(snapshot, m)),
    )
    .sort((a, b) => (a.hostname < b.hostname ? -1 : 1));
  return {
    target: snapshot.cluster.spec.kubernetesVersion,
    open: COMPONENTS.flatMap((component) =>
      machines.flatMap((machine) => openPart(snapshot, machine, component) ?? []),
    ),
    inFlight: machines.filter(({ kubernetes: { sent } }) => sent !== undefined && sent.failure === undefined),
    failed: machines.filter((m) => hasFailed(snapshot, m)),
    ahead: machines.filter(({ kubernetes: { versions } }) =>
      Object.values(versions).some((version) => isAhead(snapshot, version)),
    ),
  };
});

/** A leaving worker's kubelet is upgraded, which needs no drain, unless the upgrade would have to wait for it or halt. */
function followsUpgrade(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { talosVersion, kubernetesVersion } = snapshot.cluster.spec;
  const { versions, sent, images } = machine.kubernetes;
  if (sent !== undefined) {
    return sent.failure === undefined;
  }
  // An older minor version of Talos may not support the new kubelet.
  const isSupported =
    minorsUp(machine.facts?.talosVersion ?? talosVersion, talosVersion) === 0 &&
    (minorsUp(versions.kubelet ?? kubernetesVersion, kubernetesVersion) ?? 2) <= 1;
  const lacksImages = images?.version === kubernetesVersion && images.failure !== undefined;
  return isSupported && !lacksImages && takesConfig(machine);
}

const takesConfig = (machine: MachineView): boolean =>
  isMachineReady(machine) &&
  !machine.locked &&
  machine.configHash === machine.desiredConfigHash &&
  (machine.drainSkipAsked ?? machine.drain?.endedAt) === undefined;

function openPart(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  component: KubernetesComponent,
): OpenComponent | undefined {
  const { versions, sent } = machine.kubernetes;
  const from = versions[component];
  const target = snapshot.cluster.spec.kubernetesVersion;
  if (from === undefined || (sent !== undefined && sent.failure === undefined)) {
    return undefined;
  }
  const isBehind = !sameVersion(from, target) && !isAhead(snapshot, from);
  // A retry sends a failed component upgrade again, although the config already has the target version.
  const isRetried =
    sent !== undefined &&
    sentComponents(sent).includes(component) &&
    !isAhead(snapshot, from) &&
    !isComponentUpgraded(snapshot, machine) &&
    !hasFailed(snapshot, machine);
  return isBehind || isRetried ? { machine, component, from } : undefined;
}

/** On a tenant's own machines Kubernetes may be downgraded within a minor version. No other downgrade is allowed. */
function isAhead({ cluster: { managed, spec } }: ClusterSnapshot, version: string): boolean {
  const target = spec.kubernetesVersion;
  return compareVersions(version, target) > 0 && (managed || minorsUp(version, target) !== 0);
}

/** Whether a machine's Kubernetes upgrade to the current target failed, and was neither retried nor recovered. */
function hasFailed(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { sent } = machine.kubernetes;
  const { upgradeRetriedAt: retriedAt, spec } = snapshot.cluster;
  return (
    sent?.failure !== undefined &&
    sameVersion(sent.target, spec.kubernetesVersion) &&
    (retriedAt === undefined || retriedAt < sent.sentAt) &&
    !isComponentUpgraded(snapshot, machine)
  );
}

/** What a member's upgraded components have yet to show. Undefined also while they do not run the new version. */
export function judgeUpgradedComponents(
  snapshot: ClusterSnapshot,
  machine: MachineView,
): TrialProblem | undefined {
  const { sent } = machine.kubernetes;
  if (sent === undefined || machine.role === 'worker') {
    return undefined;
  }
  const problem = judgeTrial(snapshot, kubernetesTrial(snapshot, machine, sent));
  return problem?.isFinal === true || isInEffect(machine) ? problem : undefined;
}

const isComponentUpgraded = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  isInEffect(machine) && judgeUpgradedComponents(snapshot, machine) === undefined;

/** Whether the upgraded Kubernetes components run their new version, and all that they restarted is back. */
function isInEffect(machine: MachineView): boolean {
  const { sent } = machine.kubernetes;
  return sent !== undefined && whyNotUpgraded(machine, sent) === undefined;
}

/** Whether only the upgraded Kubernetes component is unhealthy, so that replacing the machine would not help. */
export function isUnhealthyFromKubernetes(machine: MachineView): boolean {
  const { kubernetes, facts } = machine;
  return (
    kubernetes.sent?.failure !== undefined &&
    (!isInEffect(machine) || hasCrashingComponent(machine.history)) &&
    facts?.contact === 'configured' &&
    facts.stage === 'running' &&
    facts.services?.['etcd']?.healthy !== false
  );
}
