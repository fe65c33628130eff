/** Executes the step that ends old bootstrap tokens and sets kubelets' renewals. A failure is recorded, and blocks no repair. */
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import { ISSUING } from '../../../domain/planner/observe/changes/observe-rotation';
import type { Renewals } from '../../../domain/rotation/credential-record';
import { DomainError } from '../../../domain/shared/errors';
import type { Lease } from '../../runtime/lease';
import type { ClusterRow, ClusterRows } from '../cluster-rows';
import { oneLine } from '../step-events';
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
  const failure = await tools.kubernetes.syncNodeCredentials(via, renewals).then(
    () => undefined,
    (error: unknown) => {
      if (!(error instanceof DomainError)) {
        throw error;
      }
      return oneLine(error.message);
    },
  );
  const at = tools.now().toISOString();
  const bootstrappedAt = cluster.bootstrappedAt?.toISOString() ?? '';
  const last = cluster.credentials?.nodes;
  const goesOn =
    last?.renewals === renewals &&
    last.bootstrappedAt === bootstrappedAt &&
    (last.failure === undefined) === (failure === undefined);
  const message = `Could not update the bootstrap tokens and kubelets' renewals: ${failure ?? ''}`;
  const store =
    failure === undefined || goesOn
      ? tools.store
      : tools.store.withEvent({ type: 'Warning', reason: 'NodeCredentialsFailed', message });
  await store.recordNodeCredentials(lease, cluster, {
    renewals,
    bootstrappedAt,
    since: goesOn ? last.since : at,
    at,
    ...(failure !== undefined && { failure }),
    ...(wasExposed(cluster, renewals) && { wasExposed: true }),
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
