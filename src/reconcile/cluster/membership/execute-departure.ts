/** Executes the steps that remove a machine from a running cluster. Each is recorded before it is sent. */
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import { DomainError } from '../../../domain/shared/errors';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows, MachineRow } from '../cluster-rows';
import { changeNode } from '../disruption/execute-node-cleanup';
import { warning } from '../step-events';
import type { StepTools } from '../step-tools';
import { findMachine, findSet, targetOf } from '../step-target';
import { nodeNameOf, reportedHostname } from '../../../domain/machines/reported-names';
import { recordsOf } from './execute-discovery';
import { REBUILD_ACTOR } from '../../../domain/planner/observe/etcd/observe-restore';
import { REFUSALS } from '../../../domain/planner/status/causes/refusal-table';

export async function leaveEtcd(
  tools: StepTools,
  { machineId, memberId, forfeitLeadership }: StepOf<'LeaveEtcd'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store, talos, now } = tools;
  const machine = findMachine(rows, machineId);
  const target = await targetOf(tools, rows, machine);
  await store
    .withEvent({ type: 'Normal', reason: 'LeavingEtcd', message: `${machine.hostname}: leaving etcd` })
    .recordMembershipChange(lease, rows.cluster.id, { memberId, sentAt: now() }, machineId);
  if (forfeitLeadership) {
    await forfeit(tools, rows, machine);
  }
  await talos.leaveEtcd(target);
}

/** Transfers etcd leadership away from a departing machine. A failure is ignored: it only costs an election. */
async function forfeit(tools: StepTools, rows: ClusterRows, machine: MachineRow): Promise<void> {
  try {
    await tools.talos.forfeitLeadership(await targetOf(tools, rows, machine));
  } catch (error) {
    if (!(error instanceof DomainError)) {
      throw error;
    }
  }
}

export async function removeMember(
  tools: StepTools,
  { memberId, viaMachineId, target: name, because }: StepOf<'RemoveMember'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store, talos, now } = tools;
  const via = await targetOf(tools, rows, findMachine(rows, viaMachineId));
  const message = `${name}: removing its etcd member through a peer, because ${because}`;
  await store
    .withEvent(warning('RemovingMember', message))
    .recordMembershipChange(lease, rows.cluster.id, { memberId, sentAt: now() });
  await talos.removeMember(via, memberId);
}

export function remediate(
  { store, now }: StepTools,
  step: StepOf<'Remediate'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { requestId, target: hostname, reason, because: message, attempt, arithmetic, restoreFrom } = step;
  const start = { requestId, hostname, reason, message, attempt, arithmetic, at: now() };
  const kept = step.keepsDataDisk ? '; its provider is asked to keep its disks for a day' : '';
  const notice = `${hostname}: ${message}; replacing the machine (attempt ${attempt})${kept}`;
  return store
    .withEvent(warning('Remediating', notice))
    .remediate(lease, rows.cluster, findSet(rows, step.setId), {
      ...start,
      ...(step.keepsDataDisk && { keepsDataDisk: true }),
      ...(step.departure && { departure: step.departure }),
      ...(step.standIns && { standIns: step.standIns }),
      ...(restoreFrom && { restoreFrom, isRequested: step.isRequested === true }),
    });
}

export function rebuildFromSurvivor(
  { store, now }: StepTools,
  { requestId, restoreFrom, target: hostname, because: message }: StepOf<'RebuildFromSurvivor'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  return store
    .withEvent(warning('Rebuilding', `${hostname}: ${message}`))
    .rebuildFromSurvivor(lease, rows.cluster, { requestId, hostname, message, restoreFrom, at: now() });
}

export function rebuildOnSuccessor(
  { store, now }: StepTools,
  { restoreFrom: { id: backupId, takenAt }, target: hostname, because: reason }: StepOf<'RebuildOnSuccessor'>,
  { cluster }: ClusterRows,
  lease: Lease,
): Promise<void> {
  const backup = { backupId, clusterId: cluster.id, takenAt, formerNodes: [hostname] };
  return store.withEvent(warning('Rebuilding', `${hostname}: ${reason}`)).recordRestore(lease, cluster, {
    ...backup,
    by: REBUILD_ACTOR,
    reason,
    at: now(),
    isFromSurvivor: true,
    leavesRelease: true,
  });
}

export function refuseReplacement(
  tools: StepTools,
  { target: hostname, markedId, reason, because }: StepOf<'RefuseReplacement'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const remedy = REFUSALS[reason].remedy ?? 'Try again later.';
  const message = `${hostname} cannot be replaced: ${because}. ${remedy}`;
  // Only staff can ask to replace a managed machine, and their refused request is no warning for the tenant.
  const isManaged = rows.projections.some(({ name, managed }) => name === hostname && managed);
  return tools.store
    .withEvent({ type: isManaged ? 'Normal' : 'Warning', reason: 'ReplacementRefused', message })
    .endRequest(lease, rows.cluster, { kind: 'remediate', markedId, message, code: 'REPLACEMENT_REFUSED' });
}

export function endRemediation(
  { store, now }: StepTools,
  { remediationId, outcome, target: hostname, because }: StepOf<'EndRemediation'>,
  lease: Lease,
): Promise<void> {
  return store
    .withEvent({
      type: outcome === 'Failed' ? 'Warning' : 'Normal',
      reason: `Remediation${outcome}`,
      message: `${hostname}: ${because}`,
    })
    .endRemediation(lease, remediationId, outcome, now());
}

/** Deletes a removed machine's Node and discovery record. An unavailable service does not block the removal. */
export async function removeTraces(
  tools: StepTools,
  { machineId, viaMachineId }: StepOf<'RemoveTraces'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store } = tools;
  const machine = findMachine(rows, machineId);
  const via =
    viaMachineId === undefined ? undefined : await targetOf(tools, rows, findMachine(rows, viaMachineId));
  const refusal =
    via && (await changeNode(tools, { via, node: nodeNameOf(machine), action: 'delete' }, lease));
  const left = [
    refusal === undefined ? undefined : `the Kubernetes Node was not removed yet: ${refusal}`,
    await reasonToLeave(async () => {
      const records = await recordsOf(tools, rows);
      const own = (await records.list()).filter((a) => isOf(machine, a));
      await records.delete(own.map(({ id }) => id));
      if (own.length > 0) {
        const message = `${machine.hostname}: removed its discovery record`;
        await store.recordEvent(lease, { type: 'Normal', reason: 'DiscoveryCleaned', message });
      }
    }, 'its discovery record'),
  ].filter((what) => what !== undefined);
  if (left.length > 0) {
    await store.recordEvent(lease, warning('TracesLeft', `${machine.hostname}: ${left.join('; ')}`));
  }
}

/** Matches a discovery record by node ID if known: a patch may give a replacement machine the same hostname. */
function isOf(machine: MachineRow, affiliate: { nodeId: string; hostname?: string }): boolean {
  const { nodeId } = machine.facts ?? {};
  return nodeId === undefined
    ? affiliate.hostname === reportedHostname(machine)
    : affiliate.nodeId === nodeId;
}

async function reasonToLeave(work: () => Promise<void>, what: string): Promise<string | undefined> {
  try {
    await work();
    return undefined;
  } catch (error) {
    if (!(error instanceof DomainError) || error.kind !== 'unavailable') {
      throw error;
    }
    return `${what} was not removed: ${error.message}`;
  }
}

export function forgetRequest(
  { store }: StepTools,
  { requestId, forced, target, because }: StepOf<'ForgetRequest'>,
  lease: Lease,
): Promise<void> {
  const notice = warning('EndForced', `${target}: ${because}; its machine may still exist`);
  return (forced ? store.withEvent(notice) : store).forgetRequest(lease, requestId, forced);
}
