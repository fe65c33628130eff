/**
 * Restarts a kubelet whose Node was deleted or lost in a restore. A kubelet registers its Node only once, so only a
 * restart brings the Node back. A kubelet that has not registered yet is left alone.
 */
import type { Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { startupLimitOf } from '../observe/health/unhealthy-machines';
import { memberMachines } from '../observe/supply/member-machines';

/** Delay before a kubelet restart that did not bring back its Node is repeated. */
export const RESTART_RETRY_MS = 60_000;
/** How long a new kubelet may take to register its Node. It must be shorter than the machine replacement timeout. */
export const REGISTRATION_GRACE_MS = 3 * 60_000;
/** The share of the machine startup limit that a kubelet may take to register its first Node. */
const FIRST_REGISTRATION_SHARE = 0.75;

export function planNodeReturn(snapshot: ClusterSnapshot): Contribution {
  const missing = memberMachines(snapshot).filter((m) => lacksOnlyNode(m) || wasLeftStopped(m));
  const lost = missing.filter((m) => wasLeftStopped(m) || hasRegistered(snapshot, m));
  const wasJustRestarted = ({ kubernetes: { kubeletRestartedAt: at } }: MachineView): boolean =>
    at !== undefined && snapshot.now.getTime() - at.getTime() < RESTART_RETRY_MS;
  const isControlPlane = ({ role }: MachineView): boolean => role === 'control-plane';
  // Restart one control-plane kubelet at a time.
  const next = missing.filter(isControlPlane).some(wasJustRestarted) ? undefined : lost.find(isControlPlane);
  const peer = snapshot.machines.find((m) => !m.gone && m.facts?.kubernetesReady === true);
  const steps = lost
    .filter((m) => m === next || (m.role === 'worker' && !wasJustRestarted(m)))
    .flatMap(({ id: machineId, hostname }) => {
      const because = 'the Node is missing; a kubelet restart registers it again';
      return peer === undefined
        ? []
        : [step('RestartKubelet', hostname, because, { machineId, viaMachineId: peer.id })];
    });
  return { steps, waiting: lost.map(({ hostname }) => ({ on: hostname, cause: 'NodeMissing' })) };
}

const lacksOnlyNode = ({ facts }: MachineView): boolean =>
  facts?.contact === 'configured' &&
  facts.stage === 'running' &&
  facts.nodeReady === undefined &&
  facts.unmetConditions?.join() === 'nodeReady';

/** Talos restarts the kubelet by stopping and starting it, so a restart that is cancelled midway leaves it stopped. */
const wasLeftStopped = ({ facts, kubernetes }: MachineView): boolean =>
  kubernetes.kubeletRestartedAt !== undefined &&
  facts?.stage === 'running' &&
  facts.nodeReady === undefined &&
  facts.services?.['kubelet']?.state === 'Finished';

/** Whether the running kubelet was seen with a Node, or has had enough time to register one. */
function hasRegistered(snapshot: ClusterSnapshot, { facts, history, kubernetes }: MachineView): boolean {
  const { now, cluster } = snapshot;
  const { registeredKubelet, healthyAt, unhealthySince = now } = history;
  if (registeredKubelet !== undefined && registeredKubelet === facts?.services?.['kubelet']?.since) {
    return true;
  }
  const isFirst = (registeredKubelet ?? healthyAt) === undefined;
  const graceMs = isFirst ? FIRST_REGISTRATION_SHARE * startupLimitOf(snapshot) : REGISTRATION_GRACE_MS;
  return [unhealthySince, cluster.availableSince, kubernetes.kubeletRestartedAt].every(
    (at) => at === undefined || now.getTime() - at.getTime() >= graceMs,
  );
}
