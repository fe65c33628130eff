import { z } from 'zod';
import { CLUSTER_STATES } from '../../domain/planner/model/cluster-plan';
import {
  NOT_PROBED,
  VERDICT_ACTIONS,
  VERDICT_ACTORS,
  VERDICT_STATUSES,
  type StoredVerdict,
} from '../../domain/planner/model/verdict';
import { whileSuspended } from '../../domain/planner/status/verdict/while-suspended';
import { CommaSeparated } from '../../platform/http/filters';
import { Count, Time } from '../../platform/http/names';

export const VerdictView = z
  .strictObject({
    status: z
      .enum(VERDICT_STATUSES)
      .describe('available and at-risk: an API server is ready. unavailable: none is.'),
    reason: z.string().describe('A stable name for the cause; more values may be added.'),
    message: z.string().describe('What works.'),
    actor: z.enum(VERDICT_ACTORS).describe('Who must act.'),
    next: z.string().describe('What happens next; empty if nothing does.'),
    action: z.enum(VERDICT_ACTIONS).nullable().describe('The request that the tenant should make.'),
    planned: z.boolean().describe('Planned work explains the status, and is within its time.'),
    since: Time.nullable().describe('When the status began. A fault dates from its first failed probe.'),
    workers: z
      .strictObject({
        ready: Count,
        wanted: Count,
        loss: z
          .strictObject({ message: z.string(), actor: z.enum(VERDICT_ACTORS), next: z.string() })
          .optional()
          .describe('Set from the loss of workers until every pool has its ready workers again.'),
      })
      .optional()
      .describe('Absent without pools or a recent probe. Workers have no part in the status.'),
  })
  .meta({ id: 'Verdict' });

export function presentVerdict(
  stored: StoredVerdict | null,
  isSuspended = false,
): z.output<typeof VerdictView> {
  const { status, reason, message, actor, next, action, planned, since, workers } =
    whileSuspended(stored, isSuspended) ?? NOT_PROBED;
  return {
    status,
    reason,
    message,
    actor,
    next,
    action: action ?? null,
    planned: planned ?? false,
    since: since ?? null,
    ...(workers && { workers }),
  };
}

export const StateFilter = CommaSeparated.pipe(z.array(z.enum(CLUSTER_STATES)))
  .optional()
  .describe('Comma-separated: clusters in any of these states.');

export const VerdictFilter = CommaSeparated.pipe(z.array(z.enum(VERDICT_STATUSES)))
  .optional()
  .describe('Comma-separated: clusters with any of these verdicts.');
