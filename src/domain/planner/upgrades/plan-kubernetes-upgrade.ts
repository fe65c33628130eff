/**
 * Upgrades Kubernetes in order: pull images; control-plane machines, one at a time and with as many components in one
 * config as the version skew policy allows; worker kubelets. Status comes from Talos, so Nodes need not register. The
 * first failure halts the upgrade.
 */
import { COMPONENT_NAMES } from '../../kubernetes/components';
import { joinContributions, NOTHING, waitFor, type Decision, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { whyNotHealthy } from '../disruption/disruption-safety';
import {
  isUnhealthyFromKubernetes,
  judgeUpgradedComponents,
  observeKubernetes,
  type KubernetesRollout,
  type OpenComponent,
} from '../observe/changes/observe-kubernetes';
import { observeRollout } from '../observe/changes/observe-talos-versions';
import { budgetHoldOf } from '../observe/changes/platform-work';
import { sentNames, whyNotUpgraded } from '../observe/changes/verify-components';
import { planKubelets } from './plan-kubelets';
import { changeComponent, pullImages, whyNoConfig } from './prepare-component';
import { companionsOf, olderServer } from './version-skew';
import { hasTimedOut } from '../observe/health/has-timed-out';
import { isGivenUp, isKubernetesLeftWaiting } from '../observe/changes/given-up';

/** How long a Kubernetes component may take to become ready after its upgrade was sent. */
export const COMPONENT_LIMIT_MS = 10 * 60_000;

export function planKubernetesUpgrade(snapshot: ClusterSnapshot): Decision {
  const rollout = observeKubernetes(snapshot);
  const sent = joinContributions(snapshot.machines.map((machine) => followUp(snapshot, machine)));
  const next = rollout.failed.length === 0 ? nextParts(snapshot, rollout) : NOTHING;
  const upgrading = rollout.inFlight.find((m) => m.role === 'control-plane');
  return {
    ...next,
    followUps: sent.steps,
    waiting: [...sent.waiting, ...next.waiting],
    ...(upgrading && { inFlight: `${upgrading.hostname}: ${describeSent(upgrading)}` }),
  };
}

export const describeSent = ({ kubernetes: { sent } }: MachineView): string =>
  sent === undefined ? '' : `upgrading ${sentNames(sent)} to ${sent.target}`;

/** Records the outcome of a Kubernetes component's upgrade. A failed component may still recover later. */
function followUp(snapshot: ClusterSnapshot, machine: MachineView): Contribution {
  const { id: machineId, hostname, kubernetes, gone } = machine;
  const { sent } = kubernetes;
  if (sent === undefined || gone) {
    return NOTHING;
  }
  const name = sentNames(sent);
  const end = (because: string, failure: 'ComponentTimedOut' | null): Contribution => ({
    steps: [step('EndComponent', hostname, because, { machineId, failure })],
    waiting: [],
  });
  const trial = judgeUpgradedComponents(snapshot, machine);
  const problem = trial?.message ?? whyNotUpgraded(machine, sent);
  if (problem === undefined) {
    return end(`upgraded ${name} to ${sent.target}`, null);
  }
  if (sent.failure !== undefined) {
    return NOTHING;
  }
  if (trial?.isFinal === true) {
    return end(`${name} ${sent.target} does not work: ${problem}`, 'ComponentTimedOut');
  }
  const minutes = COMPONENT_LIMIT_MS / 60_000;
  return trial?.isAdvancing !== true && hasTimedOut(snapshot, sent.sentAt, COMPONENT_LIMIT_MS)
    ? end(`${name} ${sent.target} is not ready after ${minutes} minutes: ${problem}`, 'ComponentTimedOut')
    : waitFor({ on: hostname, cause: 'UpgradingComponents', machine, why: problem });
}

function nextParts(snapshot: ClusterSnapshot, rollout: KubernetesRollout): Contribution {
  const { cluster } = snapshot;
  if (rollout.open.length === 0 || cluster.bootstrappedAt === undefined) {
    return NOTHING;
  }
  const isHalted = isKubernetesLeftWaiting(snapshot);
  if (isHalted || isTalosFirst(snapshot)) {
    return waitFor({ on: cluster.name, cause: 'TalosFirst', isHalted });
  }
  const locked = new Set(rollout.open.map(({ machine }) => machine).filter((m) => m.locked));
  const kept = [...locked].map((m) =>
    waitFor({ on: m.hostname, cause: 'MachineLocked', skipped: 'Kubernetes' }),
  );
  const open = rollout.open.filter(({ machine }) => !machine.locked);
  const ofControlPlane = open.filter(({ machine }) => machine.role === 'control-plane');
  if (ofControlPlane.length === 0) {
    return joinContributions([...kept, planKubelets(snapshot, open, rollout)]);
  }
  // Wait for running kubelet upgrades to finish before changing the control plane.
  const next = rollout.inFlight.length > 0 ? NOTHING : nextPart(snapshot, ofControlPlane, rollout.target);
  return joinContributions([...kept, next]);
}

/** Talos is upgraded first: a new Talos supports the old Kubernetes, but not always the reverse. */
function isTalosFirst(snapshot: ClusterSnapshot): boolean {
  const { behind, inFlight } = observeRollout(snapshot);
  // While a disruption budget holds the Talos upgrade, `kubernetesHoldOf` decides.
  const isNext =
    !isGivenUp(snapshot) && behind.some((m) => !m.locked) && budgetHoldOf(snapshot, 'upgrade') === undefined;
  return inFlight.length > 0 || isNext;
}

function nextPart(snapshot: ClusterSnapshot, open: readonly OpenComponent[], target: string): Contribution {
  // A Kubernetes component whose upgrade failed is retried first, because it blocks every other step.
  const next = open.find(({ machine }) => isUnhealthyFromKubernetes(machine)) ?? open[0];
  if (next === undefined) {
    return NOTHING;
  }
  const images = [...new Set(open.map(({ machine }) => machine))].map((m) => pullImages(snapshot, m, target));
  if (images.some((one) => one !== undefined)) {
    return joinContributions(images.map((one) => one ?? NOTHING));
  }
  const { machine, component } = next;
  const { id: machineId, hostname } = machine;
  const unfit = whyNotNow(snapshot, next, target);
  if (unfit !== undefined) {
    return waitFor({
      on: hostname,
      cause: 'ComponentBlocked',
      work: `${COMPONENT_NAMES[component]} ${target}`,
      why: unfit,
    });
  }
  if (component === 'proxy') {
    const because = 'all control plane components run the new version';
    return {
      steps: [step('UpgradeKubeProxy', hostname, because, { machineId, version: target })],
      waiting: [],
    };
  }
  const because = 'upgrading the control plane, one machine at a time';
  return changeComponent(next, target, because, companionsOf(snapshot, next, open, target));
}

function whyNotNow(
  snapshot: ClusterSnapshot,
  { machine, component }: OpenComponent,
  target: string,
): string | undefined {
  const older = component === 'apiServer' ? undefined : olderServer(snapshot, target);
  return (
    whyNotHealthy(snapshot, isUnhealthyFromKubernetes(machine) ? machine : undefined) ??
    whyNoConfig(machine) ??
    (older === undefined ? undefined : `the API server of ${older} is older`)
  );
}
