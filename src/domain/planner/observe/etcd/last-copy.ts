/**
 * The rule that guards the last copy of a cluster's etcd data. No automatic step discards it without independent evidence:
 * neither API of the machine has answered for minutes, and its provider confirms that this machine is stopped or absent.
 */
import { hasOutage, hasOutageFor } from '../../../machines/machine-outages';
import { confirmedPower } from '../../../machines/machine-presence';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import type { ClusterStep, StepOf } from '../../model/cluster-step';
import { STEP_RULES, type StepTypeWith } from '../../model/step-rules';
import { LOST_AFTER_MS } from './quorum-loss';

/** A provider's report of a machine's power state is ignored once it is older than this. */
export const EVIDENCE_MAX_AGE_MS = 3 * 60_000;

/** Explains why a machine's etcd data must be kept. Undefined if another member has the data, or it is already lost. */
export function whyKeepData(snapshot: ClusterSnapshot, machine: MachineView): string | undefined {
  if (machine.destroyed === true || !holdsLastCopy(snapshot, machine)) {
    return undefined;
  }
  const { history, facts, power, unlisted, replacementAsked } = machine;
  if (history.silentSince === undefined) {
    return facts?.kubernetesAnswers === true
      ? 'its Kubernetes API still responds'
      : 'its Talos API still responds';
  }
  if (!hasOutage(machine, 'silence')) {
    return 'it has been unreachable only briefly';
  }
  const ageOf = (at: Date): number => snapshot.now.getTime() - at.getTime();
  // If the provider cannot report power state, accept its inventory or a user's request as evidence after a long outage.
  const isAttested = replacementAsked !== undefined || (power === undefined && unlisted === true);
  if (isAttested && hasOutageFor(machine, 'silence', LOST_AFTER_MS, snapshot.now)) {
    return undefined;
  }
  const isFresh = power?.report !== undefined && ageOf(power.report.at) <= EVIDENCE_MAX_AGE_MS;
  const state = isFresh ? confirmedPower(machine) : undefined;
  if (state === 'stopped' || state === 'absent') {
    return undefined;
  }
  return state === 'running'
    ? 'its provider reports that it is running'
    : 'its provider has not confirmed that it is stopped';
}

/** Whether the machine may hold acknowledged etcd writes while no other voter with a leader is reachable. */
export function holdsLastCopy({ cluster, machines }: ClusterSnapshot, machine: MachineView): boolean {
  const { id, role, history, removal, facts } = machine;
  const isFounder = id === cluster.bootstrapMachineId && cluster.bootstrapSentAt !== undefined;
  const hasData =
    cluster.bootstrappedAt === undefined
      ? // A restored etcd may accept writes before a probe has seen it start.
        cluster.restore !== undefined && isFounder && facts?.contact === 'unreachable'
      : isFounder || history.memberId !== undefined || history.healthyAt !== undefined;
  return (
    role === 'control-plane' &&
    hasData &&
    removal?.leftAt === undefined &&
    !machines.some(
      (m) => m.id !== id && !m.gone && m.facts?.etcd?.leaderId !== undefined && !m.facts.etcd.isLearner,
    )
  );
}

/** Drops steps that would discard the last copy of etcd's data, whichever planner made them. */
export function withoutDataLoss(
  snapshot: ClusterSnapshot,
  steps: readonly ClusterStep[],
): readonly ClusterStep[] {
  return steps.filter((step) => {
    const machine = discardedBy(snapshot, step);
    return machine === undefined || whyKeepData(snapshot, machine) === undefined;
  });
}

const discardsData = (step: ClusterStep): step is StepOf<StepTypeWith<'discardsData'>> =>
  STEP_RULES[step.type].effect === 'discardsData';

/** This compiles only if every step that discards data names its machine or its machine request. */
function discardedBy({ machines }: ClusterSnapshot, step: ClusterStep): MachineView | undefined {
  if (!discardsData(step)) {
    return undefined;
  }
  return 'machineId' in step
    ? machines.find(({ id }) => id === step.machineId)
    : machines.find(({ requestId }) => requestId === step.requestId);
}
