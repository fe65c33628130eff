/** What a cluster stores about its upgrades and config rollouts. */
import { z } from 'zod';
import { Hold } from '../../../shared/hold';
import { FailedChanges } from '../failed-changes';
import type { Stored } from '../../../shared/stored';

/** A paused or aborted upgrade: the current machine finishes, and no other is upgraded or rebooted. */
export const UpgradeHold = Hold.extend({
  /** A pause applies to any target version. An abort applies only to the target versions at the time of the abort. */
  kind: z.enum(['paused', 'aborted']),
  /** The upgrade's target versions at the time it was paused or aborted. */
  talosVersion: z.string(),
  kubernetesVersion: z.string(),
  /** Since the abort, someone has asked for the config changes, so their reboots go on. */
  allowsReboots: z.literal(true).optional(),
});
export type UpgradeHold = Stored<typeof UpgradeHold>;

/** The latest drain for the platform's own work that disruption budgets blocked until its time limit. */
export const BlockedDrain = z.object({
  machineId: z.string(),
  kind: z.enum(['upgrade', 'config', 'renewal']),
  /** The Talos version or the hash of the machine's config that needs the reboot, or the ID of the boot to renew. */
  goal: z.string(),
  budgets: z.array(z.string()),
  /** The blocked reboot would also apply a config change of the tenant, so that change is blocked too. */
  holdsTenantChange: z.literal(true).optional(),
  /** When this work was first blocked. */
  since: z.date(),
  /** When the latest attempt ended. */
  at: z.date(),
});
export type BlockedDrain = Stored<typeof BlockedDrain>;

export const HealthCheckResult = z.object({
  name: z.string(),
  state: z.enum(['running', 'passed', 'failed']),
  message: z.string(),
  startedAt: z.number(),
  checkedAt: z.number(),
  /** When the check last passed in this round, unless it has failed since. */
  passedAt: z.number().optional(),
});
export type HealthCheckResult = Stored<typeof HealthCheckResult>;

/** The results of a template's health checks before one step of a rollout. Times are epoch milliseconds. */
export const HealthCheckRound = z.object({
  /** Identifies the rollout step that the health check results apply to. */
  round: z.string(),
  results: z.array(HealthCheckResult),
});
export type HealthCheckRound = Stored<typeof HealthCheckRound>;

export const ROLLOUT_COLUMNS = {
  /** When a user last retried a halted upgrade. Failures before that time are ignored. */
  upgradeRetriedAt: z.date(),
  upgradeHold: UpgradeHold,
  /** Each halt and abort sets it, and a person's sync or retry. Releases up to 0.8.0 did not; see `holdsOtherChanges`. */
  takesBackSince: z.date(),
  failedChanges: FailedChanges,
  healthChecks: HealthCheckRound,
};
