/** Executes the step that keeps extension servers from accepting a replaced CA. A failure is recorded, and blocks no repair. */
import { completedRotations } from '../../../domain/machine-config/secrets/rotate-cas';
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import { isFirstFailure, nextAttempt } from '../../../domain/rotation/attempts';
import { EXTENSION_CONFIG_MAP } from '../../../domain/rotation/credential-record';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows } from '../cluster-rows';
import { failureText, warning } from '../step-events';
import { findMachine, targetOf } from '../step-target';
import type { StepTools } from '../step-tools';

export async function dropReplacedCas(
  tools: StepTools,
  { viaMachineId }: StepOf<'DropReplacedCas'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { cluster } = rows;
  const via = await targetOf(tools, rows, findMachine(rows, viaMachineId));
  const failure = await failureText(tools.kubernetes.dropReplacedCas(via));
  const rotations = completedRotations(cluster.secretsRevision);
  const last = cluster.credentials?.extensionCas;
  const attempt = nextAttempt(last?.rotations === rotations ? last : undefined, {
    bootstrappedAt: cluster.bootstrappedAt,
    at: tools.now(),
    failure,
  });
  const message = `Could not remove replaced CAs from the ConfigMap ${EXTENSION_CONFIG_MAP} in kube-system: ${failure ?? ''}`;
  const store = isFirstFailure(attempt)
    ? tools.store.withEvent(warning('ReplacedCaTrusted', message))
    : tools.store;
  await store.recordCredentials(lease, { extensionCas: { ...attempt, rotations } });
}
