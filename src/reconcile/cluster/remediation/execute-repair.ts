/** Executes one repair action on a machine. It is recorded first, so that a failed or hung action leads to the next. */
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows } from '../cluster-rows';
import type { StepTools } from '../step-tools';
import { findMachine, targetOf } from '../step-target';
import { WorkerLags } from '../../../domain/shared/worker-lags';
import { probeLong } from '../observe/probe-machines';

export async function repairMachine(
  tools: StepTools,
  { machineId, action, request, because, checkedAt }: StepOf<'RepairMachine'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { talos, now } = tools;
  const machine = findMachine(rows, machineId);
  const store = tools.store.withEvent({
    type: 'Warning',
    reason: 'Repairing',
    message: `${machine.hostname}: ${because}`,
  });
  await store.recordRepair(lease, machine, { action, at: now(), ...(request && { request }) }, checkedAt);
  if (action === 'RestartKubelet') {
    await talos.restartKubelet(await targetOf(tools, rows, machine));
  } else if (action === 'Reboot') {
    await talos.reboot(await targetOf(tools, rows, machine));
  }
}

export async function probeBeforeReboot(
  tools: StepTools,
  { machineId }: StepOf<'ProbeMachine'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { now, settings, store } = tools;
  const machine = findMachine(rows, machineId);
  const { secrets } = await targetOf(tools, rows, machine);
  const terms = { now, secrets, outageLimitMs: settings.outageLimitMs, trialMs: settings.trialMs };
  const { seen, isComplete } = await probeLong(tools, rows, machine, terms);
  if (!isComplete) {
    throw new WorkerLags();
  }
  await store.writeFacts(lease, seen);
}

export function withdrawPowerCycle(
  { store }: StepTools,
  { machineId, because }: StepOf<'WithdrawPowerCycle'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const machine = findMachine(rows, machineId);
  const message = `${machine.hostname}: the power cycle was withdrawn: ${because}`;
  return store
    .withEvent({ type: 'Normal', reason: 'PowerCycleWithdrawn', message })
    .withdrawPowerCycle(lease, machine);
}

export function endRequest(
  { store }: StepTools,
  { kind, outcome, markedId, because: message }: StepOf<'EndRequest'>,
  { cluster }: ClusterRows,
  lease: Lease,
): Promise<void> {
  const code = outcome === 'Refused' ? 'ACTION_REFUSED' : 'ACTION_FAILED';
  return store.endRequest(lease, cluster, {
    kind,
    markedId,
    message,
    ...(outcome !== 'Succeeded' && { code }),
  });
}
