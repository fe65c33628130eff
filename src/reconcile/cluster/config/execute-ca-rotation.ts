/** Executes the phases of a CA rotation. */
import { RESTART_STAGES } from '../../../domain/rotation/restart-stages';
import { SIGNING_KEY_SWITCHED } from '../../../domain/rotation/signing-key';
import type { SecretsBundle } from '../../../domain/machine-config/secrets/secrets-bundle';
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import { describeResult, describeSwitch } from '../../../domain/preview/describe-rotation';
import { DomainError } from '../../../domain/shared/errors';
import { firstFew } from '../../../domain/shared/first-few';
import type { StartedRestart } from '../../ports/kubernetes-objects';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows, MachineRow } from '../cluster-rows';
import { normal, oneLine } from '../step-events';
import type { StepTools } from '../step-tools';
import { findMachine, findSet, targetOf } from '../step-target';
import type { WorkloadRestart } from '../../../domain/planner/model/stored/secrets';
import type { EventDraft } from '../../../domain/shared/event-draft';

/**
 * Advances the CA rotation. A machine without the next CAs would become permanently unreachable, so stored config
 * hashes are not trusted: each machine is first called with the next credentials, and reconfigured if that fails.
 */
export async function advanceCaRotation(
  { secrets, store, ...tools }: StepTools,
  { chainless }: StepOf<'TurnAuthorities'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { id, secretsRevision, caRotation } = rows.cluster;
  const machines = rows.machines.filter((machine) => !machine.gone);
  await secrets.turn(id, secretsRevision, caRotation?.scope, async (next) => {
    const understood = await Promise.all(machines.map((one) => understands(tools, rows, one, next)));
    const deaf = machines.filter((_, index) => understood[index] !== true);
    for (const { id: machineId } of deaf) {
      await store.changeMachine(lease, machineId, { configHash: null });
    }
    if (deaf.length === 0 && chainless !== undefined) {
      const message = `No certificate chain for both CAs appeared on ${firstFew(chainless)}. After the switch, pods cannot connect there until they restart.`;
      await store.recordEvent(lease, { type: 'Warning', reason: 'ServingChainMissing', message });
    }
    return deaf.length === 0;
  });
}

export function recordKeyMilestone(
  { store, now }: StepTools,
  { milestone }: StepOf<'RecordKeyMilestone'>,
  lease: Lease,
): Promise<void> {
  const at = now();
  const announcing =
    milestone === 'switchedAt' ? store.withEvent(normal(SIGNING_KEY_SWITCHED, describeSwitch(at))) : store;
  return announcing.recordRotationProgress(lease, { [milestone]: at });
}

export function endCaRotation({ store }: StepTools, { cluster }: ClusterRows, lease: Lease): Promise<void> {
  const wasExposed = cluster.credentials?.nodes?.wasExposed === true;
  const message = describeResult(cluster.caRotation, wasExposed);
  return store
    .withEvent({ type: wasExposed ? 'Warning' : 'Normal', reason: 'AuthoritiesReplaced', message })
    .endCaRotation(lease, cluster, message);
}

async function understands(
  { talos }: Pick<StepTools, 'talos'>,
  rows: ClusterRows,
  { talosEndpoint, kubernetesEndpoint, setId }: MachineRow,
  secrets: SecretsBundle,
): Promise<boolean> {
  const { role } = findSet(rows, setId);
  const facts = await talos.probe({ talosEndpoint, kubernetesEndpoint, role, secrets });
  return facts.contact === 'configured' && (role === 'worker' || facts.kubernetesReady === true);
}

/** How long a CA rotation tries to restart workloads, so that an admission webhook cannot keep a leaked CA trusted. */
const RESTART_TIMEOUT_MS = 5 * 60_000;
/** How long a stage may roll before the next one starts anyway, because its pods cannot reach the API until then. */
const ROLLOUT_TIMEOUT_MS = 2 * 60_000;

export async function restartSystemWorkloads(
  tools: StepTools,
  { viaMachineId }: StepOf<'RestartSystemWorkloads'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store, kubernetes, now } = tools;
  const { caRotation } = rows.cluster;
  if (caRotation === undefined) {
    return;
  }
  const via = await targetOf(tools, rows, findMachine(rows, viaMachineId));
  const last: Partial<WorkloadRestart> = caRotation.restart ?? {};
  const { stage = RESTART_STAGES[0], skipped = [] } = last;
  const result = await kubernetes
    .restartSystemWorkloads(via, caRotation.at, stage)
    .catch((error: unknown) => {
      if (!(error instanceof DomainError)) {
        throw error;
      }
      return { failure: oneLine(error.message) };
    });
  const triedAt = now();
  const hasFailed = 'failure' in result;
  const since = (hasFailed || last.rolling !== undefined ? last.since : undefined) ?? triedAt;
  const waitedMs = triedAt.getTime() - since.getTime();
  const open = {
    stage,
    since,
    triedAt,
    done: false,
    skipped,
    ...(last.rolling && { rolling: last.rolling }),
  };
  if (hasFailed && waitedMs < RESTART_TIMEOUT_MS) {
    return store.recordRotationProgress(lease, { restart: { ...open, ...result } });
  }
  if (!hasFailed && result.rolling.length > 0 && waitedMs < ROLLOUT_TIMEOUT_MS) {
    return store.recordRotationProgress(lease, { restart: { ...open, rolling: result.rolling } });
  }
  const reasons = [...new Set([...skipped, ...whySkipped(result)])];
  const next = RESTART_STAGES[RESTART_STAGES.indexOf(stage) + 1];
  if (next === undefined) {
    return store
      .withEvent(restartEvent(reasons))
      .recordRotationProgress(lease, { restart: { since, triedAt, done: true } });
  }
  // After a stage that failed for the whole timeout, the next one gets a single try.
  const begun = { stage: next, since: hasFailed ? since : triedAt, triedAt, done: false, skipped: reasons };
  return store.recordRotationProgress(lease, { restart: begun });
}

function whySkipped(result: StartedRestart | { failure: string }): readonly string[] {
  if ('failure' in result) {
    return [result.failure];
  }
  return result.manual.length === 0 ? [] : [oneLine(`paused or OnDelete: ${firstFew(result.manual)}`)];
}

function restartEvent(reasons: readonly string[]): EventDraft {
  const next = 'Restart pods in other namespaces that use the Kubernetes API now.';
  if (reasons.length === 0) {
    return normal(
      'SystemWorkloadsRestarted',
      `Started a rolling restart of kube-system for the new CA. ${next}`,
    );
  }
  const message = `Could not restart all kube-system workloads (${reasons.join('; ')}); delete their pods yourself. ${next}`;
  return { type: 'Warning', reason: 'SystemWorkloadsNotRestarted', message };
}
