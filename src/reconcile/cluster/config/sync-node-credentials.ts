/** Executes the step that ends old bootstrap tokens and sets kubelets' renewals. A failure is recorded, and blocks no repair. */
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import { ISSUING } from '../../../domain/planner/observe/changes/observe-rotation';
import { isFirstFailure, nextAttempt } from '../../../domain/rotation/attempts';
import type { Renewals } from '../../../domain/rotation/credential-record';
import type { Lease } from '../../runtime/lease';
import type { ClusterRow, ClusterRows } from '../cluster-rows';
import { failureText, warning } from '../step-events';
import { findMachine, targetOf } from '../step-target';
import type { StepTools } from '../step-tools';

export async function syncNodeCredentials(
  tools: StepTools,
  { viaMachineId, renewals }: StepOf<'SyncNodeCredentials'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { cluster } = rows;
  const via = await targetOf(tools, rows, findMachine(rows, viaMachineId));
  const failure = await failureText(tools.kubernetes.syncNodeCredentials(via, renewals));
  const last = cluster.credentials?.nodes;
  const attempt = nextAttempt(last?.renewals === renewals ? last : undefined, {
    bootstrappedAt: cluster.bootstrappedAt,
    at: tools.now(),
    failure,
  });
  const message = `Could not update the bootstrap tokens and kubelets' renewals: ${failure ?? ''}`;
  const store = isFirstFailure(attempt)
    ? tools.store.withEvent(warning('NodeCredentialsFailed', message))
    : tools.store;
  await store.recordCredentials(lease, {
    nodes: { ...attempt, renewals, ...(wasExposed(cluster, renewals) && { wasExposed: true }) },
  });
}

/** Whether this rotation's new CA has signed after a failed attempt, or after a restore had undone a successful one. */
function wasExposed({ credentials, caRotation, bootstrappedAt }: ClusterRow, renewals: Renewals): boolean {
  const last = credentials?.nodes;
  if (last?.renewals !== 'blocked') {
    return renewals === 'allowed' && caRotation?.turnsLeft === 0 && last?.wasExposed === true;
  }
  const { turnsLeft = ISSUING } = caRotation ?? {};
  const hasFailed = last.failure !== undefined && turnsLeft < ISSUING;
  // In the last phase, a restored control plane does not accept the old CA.
  const wasUndone = last.bootstrappedAt !== bootstrappedAt?.toISOString() && turnsLeft === 1;
  return last.wasExposed === true || hasFailed || wasUndone;
}
