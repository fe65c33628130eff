/** What is known about a machine's Kubernetes Node. It may run pods whatever the machine's Talos API does. */
import { hasOutage, OUTAGE_LIMIT_MS } from '../../../machines/machine-outages';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { hasConfig } from './machine-health';
import { isRevocable } from '../../../machines/departure';
import { isChangeInFlight } from '../changes/observe-config-change';
import { isUpgrading } from '../changes/observe-talos-versions';

/** Whether the machine may have a Node with pods. A control-plane machine counts only if it was seen with a Node. */
export function mayRunPods({ cluster }: ClusterSnapshot, machine: MachineView): boolean {
  const { role, destroyed, resetSentAt, facts, history } = machine;
  // A restore clears the record of the bootstrap, also in a cluster that has never been Ready.
  const hasWorked = cluster.restore !== undefined && role === 'worker' && history.healthyAt !== undefined;
  const hadKubernetes = cluster.wasReady || cluster.bootstrappedAt !== undefined || hasWorked;
  const isWiped = destroyed === true || resetSentAt !== undefined || facts?.contact === 'maintenance';
  const registers = role === 'worker' || (facts?.nodeReady ?? history.registeredKubelet) !== undefined;
  return hadKubernetes && hasConfig(machine) && !isWiped && registers;
}

/** Whether Quorate reboots or reconfigures a leaving worker. Each change has a time limit, and the removal waits for it. */
export function isChangingWhileLeaving(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const {
    departure,
    gone,
    drainSkipAsked,
    kubernetes: { sent },
  } = machine;
  if (gone || !isRevocable(departure) || drainSkipAsked !== undefined) {
    return false;
  }
  return (
    isUpgrading(machine) ||
    isChangeInFlight(snapshot, machine) ||
    (sent !== undefined && sent.failure === undefined)
  );
}

/** Whether the outage of the machine's Node is confirmed. Only a control-plane machine has a second API to probe. */
export function isNodeDown(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { cluster, now } = snapshot;
  const { role, gone, facts, history } = machine;
  if (facts?.nodeReady === true || isChangingWhileLeaving(snapshot, machine)) {
    return false;
  }
  if (gone || (role === 'control-plane' && hasOutage(machine, 'silence'))) {
    return true;
  }
  // No kubelet can report without an API server, so each gets its full time after the control plane has returned.
  const { availableSince } = cluster;
  const since = history.outages?.node?.since ?? now;
  const couldReport =
    availableSince !== undefined &&
    (availableSince <= since || now.getTime() - availableSince.getTime() >= OUTAGE_LIMIT_MS);
  return couldReport && hasOutage(machine, 'node');
}

/** Whether a worker has run, and no outage of it is confirmed that stops its pods. */
export function isWorking(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  return (
    machine.history.healthyAt !== undefined &&
    mayRunPods(snapshot, machine) &&
    !isNodeDown(snapshot, machine) &&
    (machine.facts?.nodeReady === true || !hasOutage(machine, 'machine'))
  );
}
