/**
 * Moves the pods of a machine elsewhere before it goes down, as their disruption budgets allow and for a limited time; and
 * lets pods back to a machine that stays after all (behavior tables 4 and 6). What has no Node, or a kubelet that is dead,
 * has nothing that could be moved.
 */
import { firstFew } from '../shared/first-few';
import type { Decision } from './choose-disruption';
import { NOTHING, type Contribution } from './cluster-plan';
import { controlPlaneSet, type ClusterSnapshot, type MachineView } from './cluster-snapshot';
import { step } from './cluster-step';
import { findApiServer } from './find-api-server';
import { upgradeHoldOf } from './hold-upgrades';
import { hasReturned, isUpgrading, observeRollout } from './observe-talos-versions';
import { haltedRollouts, waitsForReboot } from './config-status';

/** After this a machine goes down with whatever is still on it. */
export const DRAIN_LIMIT_MS = 5 * 60_000;
/** Between two attempts: budgets free themselves when other pods are ready again. */
export const DRAIN_AGAIN_MS = 5_000;
/** How long a drain waits for an API server that could begin it. */
export const NO_API_LIMIT_MS = 60_000;

/** @param since when the machine was first to go down. Undefined: nothing is on it that has to be waited for. */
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
    const because = `${listed(drain.left)} did not move within ${DRAIN_LIMIT_MS / 60_000} minutes`;
    return { steps: [step('GiveUpDrain', hostname, because, { machineId })], holds, waiting: [] };
  }
  const peer = findApiServer(snapshot, machine);
  if (peer === undefined) {
    const mayReturn = drain !== undefined || (hasPeers(snapshot, machine) && ago(since) < NO_API_LIMIT_MS);
    return mayReturn ? wait('its pods move when a Kubernetes API answers') : undefined;
  }
  if (drain !== undefined && ago(drain.triedAt) < DRAIN_AGAIN_MS) {
    return wait(`${listed(drain.left)} is still on it`);
  }
  const because = 'its pods move before it goes down';
  const fields = { machineId, viaMachineId: peer.id };
  return { steps: [step('DrainNode', hostname, because, fields)], holds, waiting: [] };
}

/** One that is drained already gets its turn before any other is drained. */
export const begunFirst = (a: MachineView, b: MachineView): number =>
  Number(b.drain !== undefined) - Number(a.drain !== undefined);

const hasPeers = (snapshot: ClusterSnapshot, { id }: MachineView): boolean =>
  snapshot.machines.some((m) => m.setId === controlPlaneSet(snapshot)?.id && m.id !== id && !m.gone);

const listed = (pods: readonly string[]): string => (pods.length === 0 ? 'what it runs' : firstFew(pods));

/** A worker is drained before it is wiped; nothing else of its end changes. */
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

/** Machines that were drained and do not go down, or are back. */
export function planUncordon(snapshot: ClusterSnapshot): Contribution {
  const back = snapshot.machines.filter((m) => m.drain !== undefined && !m.gone && !isToGo(snapshot, m));
  const peer = back.length === 0 ? undefined : findApiServer(snapshot);
  if (peer === undefined) {
    return NOTHING;
  }
  const steps = back.map(({ id: machineId, hostname }) =>
    step('UncordonNode', hostname, 'it was drained, and stays', { machineId, viaMachineId: peer.id }),
  );
  return { steps, waiting: [] };
}

function isToGo(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const request = snapshot.requests.find((r) => r.id === machine.requestId);
  const set = snapshot.sets.find(({ id }) => id === machine.setId);
  const isDropped = set?.sourceKind === 'machines' && !set.wantedMachineIds.includes(machine.id);
  const isNextToReboot =
    ((waitsForReboot(machine) && !haltedRollouts(snapshot).has(machine.setId)) ||
      isNextToUpgrade(snapshot, machine)) &&
    !machine.locked &&
    upgradeHoldOf(snapshot) === undefined;
  return (
    request?.deprovisionRequestedAt !== undefined ||
    machine.removal?.requestedAt !== undefined ||
    isDropped ||
    isNextToReboot ||
    (isUpgrading(machine) && !hasReturned(machine))
  );
}

/** A run that halted lets its pods back. */
function isNextToUpgrade(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { behind, failed } = observeRollout(snapshot);
  return failed.length === 0 && behind.includes(machine);
}
