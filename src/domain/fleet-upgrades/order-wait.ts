/** A cluster's wait for its tenant's earlier clusters, stored as `fleet_upgrade_clusters.order_wait`. Times are ISO 8601. */
import { z } from 'zod';
import { describeTargets } from '../maintenance/upgrade-start';
import { formatTime } from '../shared/format-time';
import type { Stored } from '../shared/stored';
import type { Rollout } from './rollout';

export const ORDER_HOLD_CAUSES = ['failed', 'unfinished', 'soaking'] as const;

const OrderHold = z.object({
  cause: z.enum(ORDER_HOLD_CAUSES),
  /** One of the earlier clusters with that cause. */
  earlierId: z.string(),
  /** When the hold ends at the latest. A failure has no such time. */
  until: z.string().optional(),
  /** When the earlier cluster failed. */
  failedAt: z.string().optional(),
});
export type OrderHold = Stored<typeof OrderHold>;

/** A rollout drops such a hold only in its next run. */
export const isReleased = ({ failedAt }: OrderHold, releasedAt: string | undefined): boolean =>
  failedAt !== undefined && releasedAt !== undefined && Date.parse(failedAt) <= Date.parse(releasedAt);

export const OrderWait = z.object({
  /** Absent once no earlier cluster holds this one. */
  hold: OrderHold.optional(),
  /** From then on, only a failure holds the cluster. */
  deadline: z.string().optional(),
  /** When the earlier clusters that had failed were seen to work. They soak from then on. */
  recoveredAt: z.string().optional(),
});
export type OrderWait = Stored<typeof OrderWait>;

/** Names the change for its tenant, who does not see what a platform config has. */
export const describeChangeOf = (rollout: Rollout): string =>
  'versions' in rollout
    ? `the upgrade to ${describeTargets(rollout.versions)}`
    : "a change of the platform's config";

/** Completes "the upgrade …". `name` is left out for a reader who may not see the earlier cluster. */
export function describeOrderHold({ cause, until }: OrderHold, name?: string): string {
  const earlier = name === undefined ? 'an earlier cluster' : `the earlier cluster ${name}`;
  const limit = until === undefined ? '' : `, until ${formatTime(new Date(until))} at the latest`;
  switch (cause) {
    case 'failed':
      return `is held, because it failed or was taken back on ${earlier}`;
    case 'unfinished':
      return `waits for ${earlier} to finish${limit}`;
    case 'soaking':
      return `waits for the soak time of ${earlier}${limit}`;
  }
}
