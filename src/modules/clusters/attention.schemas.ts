import { z } from 'zod';
import { VERDICT_ACTORS } from '../../domain/planner/model/verdict';
import { haltsAndWaits } from '../../domain/planner/status/condition-halts';
import { isRetryable } from '../../domain/planner/status/operator-retry';
import type { ClusterOverview } from './cluster-rows';
import { Cause } from './remedy.schemas';

export const AttentionView = z
  .strictObject({
    cause: Cause,
    on: z.string().describe('The cluster or the machine.'),
    message: z.string(),
    actor: z.enum(VERDICT_ACTORS).describe('Who must act.'),
    halted: z.boolean().describe('A rollout has halted on it.'),
  })
  .meta({ id: 'Attention' });

/** A halted rollout comes first, and then what the tenant must resolve. */
export function presentAttention(cluster: ClusterOverview): z.output<typeof AttentionView> | null {
  const all = haltsAndWaits(cluster);
  const first =
    all.find(({ waitsFor }) => isRetryable(waitsFor)) ??
    all.find(({ actor }) => actor === 'tenant') ??
    all[0];
  if (first === undefined) {
    return null;
  }
  const { cause, name, message, actor, waitsFor } = first;
  return { cause, on: name, message, actor, halted: isRetryable(waitsFor) };
}
