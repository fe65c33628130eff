/**
 * The planner's judgement of a cluster's changes, stored as `clusters.change_report`. Rollouts count these reports, and
 * read neither conditions nor machines. Only operators read its messages. Times are in ISO 8601.
 */
import { z } from 'zod';
import type { Stored } from '../../shared/stored';

/**
 * Who answers for a fault. `change`: the release or config, so one cluster halts its rollout. `either`: the tenant can
 * cause it and so can the change, so it takes two tenants. `tenant`: as `either`, and no platform config can cause it.
 */
export const Blame = z.enum(['change', 'either', 'tenant']);
export type Blame = Stored<typeof Blame>;

export const Fault = z.object({
  /** A key of `CAUSES` in `blame.ts`. */
  cause: z.string(),
  blame: Blame,
  message: z.string(),
  /** Talos's own error, if a config has failed on managed machines alone. It can quote a tenant's patch. */
  error: z.string().optional(),
  /** Set for an outage that began after the cluster got its platform config. */
  followsConfig: z.literal(true).optional(),
});
export type Fault = Stored<typeof Fault>;

export const Change = z.object({
  /**
   * `deferred`: it waits for the maintenance window, or a config for a disruption budget. `blocked`: it needs a Talos
   * upgrade that has stopped.
   */
  progress: z.enum(['done', 'applying', 'deferred', 'failed', 'aborted', 'withdrawn', 'blocked']),
  message: z.string(),
  /** Set if it has failed. */
  fault: Fault.optional(),
  /** `tenant-machines`: it is under way where the tenant can keep it from making progress. */
  waitsFor: z.enum(['tenant', 'tenant-machines', 'platform']),
  /** When the oldest of its unfinished parts began. */
  since: z.string().optional(),
  /** Other work must end before the platform begins another change of this kind by itself. */
  isBusy: z.boolean(),
});
export type Change = Stored<typeof Change>;

export const ChangeReport = z.object({
  /** The report is outdated once the cluster has another generation, platform config or state. */
  generation: z.number(),
  platformConfigId: z.string().optional(),
  state: z.string(),
  /** The upgrade to both of the spec's versions. */
  talos: Change,
  /** The same upgrade, without a Talos upgrade that has been given up. */
  kubernetes: Change,
  config: Change,
  /** Set once the cluster has been degraded for too long. */
  outage: Fault.optional(),
  /** Since when machines have been applying a changed config. */
  reconfiguringSince: z.string().optional(),
  /** The controller manager and the scheduler have led on some member since they last changed. */
  hasLed: z.boolean(),
  /** A konnectivity server was recently killed for lack of memory. */
  hasKills: z.boolean(),
});
export type ChangeReport = Stored<typeof ChangeReport>;
