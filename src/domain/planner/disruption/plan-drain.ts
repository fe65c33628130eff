/**
 * Drains a machine before it goes down, within disruption budgets and a time limit, and uncordons machines that stay.
 * A machine without a Node or a working kubelet is not drained.
 */
import { firstFew } from '../../shared/first-few';
import { type Decision, NOTHING, type Contribution } from '../model/cluster-plan';
import { controlPlaneSet, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { findApiServer } from '../observe/find-api-server';
import { hasReturned, isUpgrading, observeRollout } from '../observe/observe-talos-versions';
import { haltedRollouts, waitsForReboot } from '../observe/config-status';
import { rolloutHoldOf, talosHoldOf } from '../observe/upgrade-hold';

/** How long a drain may take. After that the machine goes down with its remaining pods. */
export const DRAIN_LIMIT_MS = 5 * 60_000;
/** Delay between pod eviction attempts. A PodDisruptionBudget allows more evictions once other pods become ready. */
export const DRAIN_RETRY_MS = 5_000;
/** How long a drain waits for an available API server. */
export const NO_API_LIMIT_MS = 60_000;

/** Plans the drain of a machine; undefined once it is done. `since` is when the machine was first due to go down. */
export function drainFirst(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  since: Date,
): Decision | undefined {
  const { id: machineId, hostname, drain, facts } = machine;
  const { now } = snapshot;
  const ago = (at: Date): number => now.getTime() - at.getTime();
  const holds = `${hostname} is being drained`;
  const wait = (message: string): Decision => ({ steps: [], holds, waiting: [{ on: hostname, message }] });
  const isServing = facts?.contact === 'configured' && facts.nodeReady === true;
  if (drain?.endedAt !== undefined || !isServing) {
    return undefined;
  }
  if (drain !== undefined && ago(drain.startedAt) >= DRAIN_LIMIT_MS) {
    const cause = drain.failure === undefined ? '' : `: ${drain.failure}`;
    const because = `${listed(drain.left)} could not be evicted within ${DRAIN_LIMIT_MS / 60_000} minutes${cause}`;
    return { steps: [step('GiveUpDrain', hostname, because, { machineId })], holds, waiting: [] };
  }
  const peer = findApiServer(snapshot, machine);
  if (peer === undefined) {
    const mayReturn = drain !== undefined || (hasPeers(snapshot, machine) && ago(since) < NO_API_LIMIT_MS);
    return mayReturn ? wait('the drain is waiting for the Kubernetes API') : undefined;
  }
  if (drain !== undefined && ago(drain.triedAt) < DRAIN_RETRY_MS) {
    return wait(
      drain.failure === undefined
        ? `waiting to evict ${listed(drain.left)}`
        : `cannot drain the node: ${drain.failure}`,
    );
  }
  const because = 'the node must be drained before it goes down';
  const fields = { machineId, viaMachineId: peer.id };
  return { steps: [step('DrainNode', hostname, because, fields)], holds, waiting: [] };
}

export const begunFirst = (a: MachineView, b: MachineView): number =>
  Number(b.drain !== undefined) - Number(a.drain !== undefined);

const hasPeers = (snapshot: ClusterSnapshot, { id }: MachineView): boolean =>
  snapshot.machines.some((m) => m.setId === controlPlaneSet(snapshot)?.id && m.id !== id && !m.gone);

const listed = (pods: readonly string[]): string => (pods.length === 0 ? 'the pods' : firstFew(pods));

/** Drains a worker before the reset step of its teardown. */
export function withDrain(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  since: Date,
  end: Contribution,
): Contribution {
  return end.steps.some((s) => s.type === 'ResetMachine')
    ? (drainFirst(snapshot, machine, since) ?? end)
    : end;
}

/** Uncordons drained machines that are back, or no longer due to go down. */
export function planUncordon(snapshot: ClusterSnapshot): Contribution {
  const back = snapshot.machines.filter((m) => m.drain !== undefined && !m.gone && !isToGo(snapshot, m));
  const peer = back.length === 0 ? undefined : findApiServer(snapshot);
  if (peer === undefined) {
    return NOTHING;
  }
  const steps = back.map(({ id: machineId, hostname }) =>
    step('UncordonNode', hostname, 'the node stays in service', { machineId, viaMachineId: peer.id }),
  );
  return { steps, waiting: [] };
}

function isToGo(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const request = snapshot.requests.find((r) => r.id === machine.requestId);
  const set = snapshot.sets.find(({ id }) => id === machine.setId);
  const isDropped = set?.sourceKind === 'machines' && !set.wantedMachineIds.includes(machine.id);
  const isNextToReboot =
    waitsForReboot(machine) &&
    !haltedRollouts(snapshot).has(machine.setId) &&
    rolloutHoldOf(snapshot) === undefined;
  return (
    request?.deprovisionRequestedAt !== undefined ||
    machine.removal?.requestedAt !== undefined ||
    isDropped ||
    (!machine.locked && (isNextToReboot || isNextToUpgrade(snapshot, machine))) ||
    (isUpgrading(machine) && !hasReturned(machine))
  );
}

/** Whether the machine awaits a Talos upgrade. False while the upgrade is halted or held, so that the machine is uncordoned. */
function isNextToUpgrade(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { behind, failed } = observeRollout(snapshot);
  return failed.length === 0 && behind.includes(machine) && talosHoldOf(snapshot) === undefined;
}
