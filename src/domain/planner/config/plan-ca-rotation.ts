/**
 * Rotates a running cluster's CAs in the phases of `rotateCas`. A phase starts only when every machine is healthy on
 * the previous one; otherwise some machines would stop trusting others.
 */
import type { ConditionDraft } from '../../shared/condition';
import { counted } from '../../shared/counted';
import { firstFew } from '../../shared/first-few';
import { formatTime } from '../../shared/format-time';
import { NOTHING, type Contribution } from '../model/cluster-plan';
import { activeMachines, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { findApiServer } from '../observe/health/find-api-server';
import { isMachineReady, mayReturn } from '../observe/health/machine-health';
import { observeRollout } from '../observe/changes/observe-talos-versions';

export const CA_ROTATION = 'AuthoritiesReplaced';

/** CA rotation phase descriptions, indexed by the number of phases left. */
const PHASES = [
  'the old CAs are no longer trusted',
  'the new CAs sign certificates',
  'both old and new CAs are trusted',
  'waiting to start',
] as const;

/** The number of rotation phases left just before the new CAs start issuing. */
const ISSUING = 2;
const RESTART_RETRY_MS = 5_000;

const graceText = (until: Date): string =>
  `the new CAs start signing at ${formatTime(until)}: fetch kubeconfigs before then, and restart pods afterwards`;

/**
 * Lists machines that lack the current CA rotation phase. Departing ones count, as they must stay reachable for the
 * wipe. So do those that are only reported as gone: one that returned two phases late would be locked out.
 */
function behind(snapshot: ClusterSnapshot): readonly MachineView[] {
  const living = new Set(activeMachines(snapshot));
  return snapshot.machines
    .filter((m) => (m.gone ? mayReturn(m) : !(living.has(m) && isSettled(m))))
    .sort((a, b) => (a.hostname < b.hostname ? -1 : 1));
}

const isSettled = (machine: MachineView): boolean =>
  machine.configHash === machine.desiredConfigHash &&
  isMachineReady(machine) &&
  machine.configChange === undefined;

export function planCaRotation(snapshot: ClusterSnapshot): Contribution {
  const { name, caRotation } = snapshot.cluster;
  if (caRotation === undefined) {
    return NOTHING;
  }
  const restart = planWorkloadRestart(snapshot);
  if (restart !== undefined) {
    return restart;
  }
  const awaited = behind(snapshot).map(({ hostname }) => hostname);
  // A halted Talos upgrade blocks the CA rotation: machines that await it get no config, and only a user can resume it.
  if (awaited.length > 0 && observeRollout(snapshot).failed.length > 0) {
    const message = `the CA rotation is blocked by a halted Talos upgrade: run "quorate cluster rollout retry ${name}"`;
    return { steps: [], waiting: [{ on: name, message }] };
  }
  if (awaited.length > 0) {
    const message = `CA rotation is waiting for machines to be healthy with their config, or removed: ${firstFew(awaited)}`;
    return { steps: [], waiting: [{ on: name, message }] };
  }
  const { turnsLeft, issueAfter } = caRotation;
  if (turnsLeft === ISSUING && issueAfter !== undefined && snapshot.now < issueAfter) {
    return { steps: [], waiting: [{ on: name, message: graceText(issueAfter) }] };
  }
  const [type, because] =
    turnsLeft === undefined
      ? (['BeginCaRotation', 'CA rotation was requested'] as const)
      : turnsLeft > 0
        ? (['TurnAuthorities', `machines are healthy; next phase: ${PHASES[turnsLeft - 1] ?? ''}`] as const)
        : (['EndCaRotation', 'no machine trusts the old CAs any more'] as const);
  return { steps: [step(type, name, because, {})], waiting: [] };
}

/**
 * Restarts kube-system workloads once the control plane signs with the new CA, because Talos gives pods only the
 * signing CA. Does not wait for workers, whose readiness may depend on these pods.
 */
function planWorkloadRestart(snapshot: ClusterSnapshot): Contribution | undefined {
  const { name, caRotation } = snapshot.cluster;
  const { turnsLeft = ISSUING, restart } = caRotation ?? {};
  if (
    turnsLeft >= ISSUING ||
    restart?.done === true ||
    behind(snapshot).some(({ role }) => role !== 'worker')
  ) {
    return undefined;
  }
  const via = findApiServer(snapshot);
  const isWaiting = restart !== undefined && (restart.failure ?? restart.rolling) !== undefined;
  const isDue = !isWaiting || snapshot.now.getTime() - restart.triedAt.getTime() >= RESTART_RETRY_MS;
  if (via === undefined || !isDue) {
    const rolling = restart?.rolling && `${firstFew(restart.rolling)} must finish restarting first`;
    const message = `waiting to restart the kube-system workloads: ${restart?.failure ?? rolling ?? 'no API server is ready'}`;
    return { steps: [], waiting: [{ on: name, message }] };
  }
  const because = 'running pods trust only the old CA';
  return { steps: [step('RestartSystemWorkloads', name, because, { viaMachineId: via.id })], waiting: [] };
}

export function caRotationConditions(snapshot: ClusterSnapshot): readonly ConditionDraft[] {
  const { caRotation } = snapshot.cluster;
  if (caRotation === undefined) {
    return [];
  }
  const left = behind(snapshot).length;
  const phase = PHASES[caRotation.turnsLeft ?? PHASES.length - 1] ?? '';
  const message = `CA rotation: ${phase}${left === 0 ? '' : `; waiting for ${counted(left, 'machine')}`}`;
  return [{ type: CA_ROTATION, status: 'False', reason: 'Replacing', message }];
}
