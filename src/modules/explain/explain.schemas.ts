import { z } from 'zod';
import { roleOn } from '../../domain/access/principal';
import { isPlatformRole } from '../../domain/access/roles';
import { findLostWrites } from '../../domain/backups/find-lost-writes';
import { haltsAndWaits } from '../../domain/planner/status/condition-halts';
import { isRetryable } from '../../domain/planner/status/operator-retry';
import { readAsOperator, readAsTenant } from '../../domain/planner/status/remedies';
import { ACCESS_OF_REMEDY, REMEDY_KINDS, remedyRequests } from '../../domain/planner/status/remedy-requests';
import { Count, optionalTimeOf, Time, timeOf } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import { MaintenanceView, presentMaintenance } from '../maintenance/maintenance.schemas';
import type { ClusterRow, ReplacementRow } from '../clusters/cluster-rows';
import { ClusterParams, ConditionView, presentCondition, stateOf } from '../clusters/clusters.schemas';
import { refuseRole, seesSuspension, type Viewer } from '../clusters/evaluate-cluster-actions';
import type { ExplainedCluster } from './explain.query';
import { RemedyFields, Cause } from '../clusters/remedy.schemas';
import { presentTransfer, TransferView } from '../clusters/transfer.schemas';
import { presentVerdict, VerdictView } from '../clusters/verdict.schemas';
import { visibleCluster, visibleReplacement } from '../clusters/visible-rows';

const Replacement = z
  .strictObject({
    machine: z.string().describe('The machine that was replaced.'),
    reason: z.string(),
    message: z.string(),
    arithmetic: z.record(z.string(), z.unknown()).describe('The calculation that allowed the replacement.'),
    attempt: Count.describe('Attempt number in a series of failed replacements, starting at 1.'),
    outcome: z
      .enum(['Replacing', 'Replaced', 'Failed', 'Dropped'])
      .describe('State of the replacement machine. Dropped: no longer needed.'),
    startedAt: Time,
    endedAt: Time.nullable(),
  })
  .meta({ id: 'Replacement' });

const AdviceView = z
  .strictObject({
    on: z.string().describe('The cluster or the machine.'),
    cause: Cause,
    waitsFor: z.string(),
    message: z.string(),
    ...RemedyFields,
    retryable: z.boolean().describe('A rollout has halted on it, until upgrade:retry.'),
    remedies: z
      .array(
        z.strictObject({
          kind: z.enum(REMEDY_KINDS).describe('More kinds may be added.'),
          machine: z
            .string()
            .nullable()
            .describe('Its name, or its ID for read-kernel-log. Null if the advice names no machine.'),
          refused: z.string().nullable().describe('Why the caller may not do it; null if they may.'),
        }),
      )
      .describe('What the tenant can do about it. Empty for a platform operator.'),
  })
  .meta({ id: 'Advice' });

export const Explain = z
  .strictObject({
    cluster: z.string(),
    state: z.string(),
    verdict: VerdictView,
    summary: z.string(),
    next: z.array(z.strictObject({ type: z.string(), target: z.string(), because: z.string() })),
    waiting: z.array(z.strictObject({ on: z.string(), cause: Cause, message: z.string() })),
    advice: z.array(AdviceView).describe('The waits that are stuck or halted, with who must act and how.'),
    refused: z.array(
      z.strictObject({
        action: z.string(),
        target: z.string(),
        reason: z.string(),
        arithmetic: z.record(z.string(), z.unknown()).optional(),
      }),
    ),
    replacements: z.array(Replacement).describe('Newest first; the last 20.'),
    lostWrites: z
      .strictObject({ from: Time, until: Time, endedAt: Time })
      .nullable()
      .describe('The period whose writes the latest restore or rebuild has discarded, and when that ended.'),
    transfer: TransferView,
    conditions: z.array(ConditionView),
    maintenance: MaintenanceView,
  })
  .meta({ id: 'Explain' });

export function presentExplain(
  { row: stored, replacements, maintenance }: ExplainedCluster,
  viewer: Viewer,
): z.output<typeof Explain> {
  const row = visibleCluster(stored, viewer.principal);
  const { summary = 'not reconciled yet', next = [], waiting = [], refused = [] } = row.explain;
  const conditions = row.conditions.map(presentCondition);
  return {
    cluster: row.name,
    state: stateOf(row),
    verdict: presentVerdict(row.verdict, seesSuspension(viewer)),
    summary,
    next: next.map(({ type, target, because }) => ({ type, target, because })),
    waiting: waiting.map(({ on, cause, message }) => ({ on, cause, message })),
    advice: presentAdvice(row, viewer),
    refused: refused.map(({ action, target, reason, arithmetic }) => ({
      action,
      target,
      reason,
      ...(arithmetic === undefined ? {} : { arithmetic: { ...arithmetic } }),
    })),
    replacements: replacements.map((one) => presentReplacement(visibleReplacement(one, viewer.principal))),
    lostWrites: findLostWrites(row.backup?.lastRestore, row.createdAt) ?? null,
    transfer: presentTransfer(row.backup),
    conditions,
    maintenance: presentMaintenance(maintenance, viewer),
  };
}

function presentAdvice(row: ClusterRow, viewer: Viewer): z.output<typeof AdviceView>[] {
  const role = roleOn(viewer.principal, row);
  const mayChange = refuseRole(viewer, role, { resource: 'cluster', verb: 'resume' }) === undefined;
  return haltsAndWaits(row).map((one) => ({
    on: one.name,
    cause: one.cause,
    waitsFor: one.waitsFor,
    message: one.message,
    ...(isPlatformRole(role)
      ? readAsOperator(one, viewer.tenant.name, Boolean(viewer.tenant.suspension))
      : readAsTenant(one, mayChange)),
    retryable: isRetryable(one.waitsFor),
    remedies: (isPlatformRole(role) ? [] : remedyRequests(one)).map((request) => ({
      ...request,
      refused: refuseRole(viewer, role, ACCESS_OF_REMEDY[request.kind])?.reason ?? null,
    })),
  }));
}

function presentReplacement(row: ReplacementRow): z.output<typeof Replacement> {
  const { hostname: machine, reason, message, arithmetic, attempt } = row;
  return {
    machine,
    reason,
    message,
    arithmetic: { ...arithmetic },
    attempt,
    outcome: row.outcome ?? 'Replacing',
    startedAt: timeOf(row.startedAt),
    endedAt: optionalTimeOf(row.endedAt),
  };
}

export const explainCluster = declareRoute({
  id: 'explainCluster',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}/explain',
  tag: 'Clusters',
  summary: 'Shows the next steps, pending waits and blocked actions, with their safety calculations',
  description:
    "A platform operator can read it for a managed control plane, without the tenant's names and reasons. That is audited.",
  access: { resource: 'cluster', verb: 'explain' },
  params: ClusterParams,
  response: Explain,
});
