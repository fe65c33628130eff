/** The one answer to "does this cluster work?" that the API, the console, the CLI, metrics and webhooks all give. */
import { z } from 'zod';
import { RecordedDowntime } from '../../monitoring/recorded-downtime';
import type { Alarm } from './alarm';
import type { ReplacementRefusal } from './refusal';
import type { WaitCause } from './wait';
import { word, type Stored } from '../../shared/stored';

/** Worst first. */
export const VERDICT_STATUSES = ['unavailable', 'unknown', 'at-risk', 'restoring', 'available'] as const;
export type VerdictStatus = (typeof VERDICT_STATUSES)[number];

export const VERDICT_ACTORS = ['platform', 'tenant', 'nobody'] as const;
export const VERDICT_ACTIONS = ['restore', 'resume'] as const;

export type VerdictReason =
  | 'Serving'
  | 'PlannedWork'
  | 'MachinesUnhealthy'
  | 'EtcdFull'
  | 'Overloaded'
  | 'ControllersStalled'
  | 'WorkersUnreachable'
  | 'Unconfirmed'
  | 'ApiDown'
  | 'QuorumLost'
  | 'PlannedDowntime'
  | 'Restoring'
  | 'RestoreOverdue'
  | 'Creating'
  | 'Deleting'
  | 'NotProbed'
  | 'SpecUnreadable'
  | 'Stale';

export const Advice = z.object({
  actor: z.enum(VERDICT_ACTORS),
  /** A sentence on what happens next; empty if nothing does. */
  next: z.string(),
  /** The request that the tenant should make. */
  action: z.enum(VERDICT_ACTIONS).optional(),
});
export type Advice = Stored<typeof Advice>;

export const WorkerHealth = z.object({
  ready: z.number(),
  wanted: z.number(),
  /** Set from the time that workers which had run are lost, until every pool has its ready workers again. */
  loss: Advice.omit({ action: true }).extend({ message: z.string() }).optional(),
});
export type WorkerHealth = Stored<typeof WorkerHealth>;

export const Verdict = Advice.extend({
  status: z.enum(VERDICT_STATUSES),
  reason: word<VerdictReason>(),
  /** A sentence on what works. It names no machine or address. */
  message: z.string(),
  /** Requested or scheduled work explains the status, and is within its time. */
  planned: z.literal(true).optional(),
  alarm: word<Alarm>().optional(),
  /** When the first probe showed the fault. It is stored as `since`. */
  failingSince: z.date().optional(),
  /** No API server of a cluster in service is ready, whether or not that is confirmed. It is stored as `downtime`. */
  isDown: z.literal(true).optional(),
  /** Absent if the cluster has no pools. It has no part in the status, which is that of the control plane. */
  workers: WorkerHealth.optional(),
});
export type Verdict = Stored<typeof Verdict>;

/** A time in which work was held back, as by a pause, a freeze or a platform restore. Times are in ISO 8601. */
export const HeldPeriod = z.object({
  from: z.string(),
  /** Absent while it lasts. */
  until: z.string().optional(),
});
export type HeldPeriod = Stored<typeof HeldPeriod>;

/** Since when the cluster has waited for a person, for one cause. Times are in ISO 8601. */
export const OpenAction = z.object({
  actor: z.enum(VERDICT_ACTORS).exclude(['nobody']),
  cause: word<WaitCause>(),
  /** Why a replacement is refused. Each reason has its own remedy, so it counts as a cause of its own. */
  refusal: word<ReplacementRefusal>().optional(),
  since: z.string(),
  isNotified: z.literal(true).optional(),
  /** The machine sets whose replacements try again, and so continue the incident. */
  retriedSetIds: z.array(z.string()).optional(),
  /** Since when no plan has stated the wait. */
  absentSince: z.string().optional(),
});
export type OpenAction = Stored<typeof OpenAction>;

/** Stored as `clusters.verdict`. Its alarm stays open until the cluster is available. */
export const StoredVerdict = Verdict.extend({
  /** When the status began, in ISO 8601. A fault dates from its first failed probe. */
  since: z.string().optional(),
  downtime: RecordedDowntime.optional(),
  /** What the open alarm has announced, so that a cluster that flaps does not announce it again. */
  wasDown: z.literal(true).optional(),
  wasOverloaded: z.literal(true).optional(),
  openActions: z.array(OpenAction).optional(),
  /** The latest periods in which a hold withheld steps, oldest first. */
  heldPeriods: z.array(HeldPeriod).optional(),
  /** From when the cluster named its current platform config, until any of that was sent to it. */
  configWait: HeldPeriod.optional(),
  /** The members' config must not become the last good one. A tenant's request cannot read managed machines' rows. */
  failsWithConfig: z.literal(true).optional(),
});
export type StoredVerdict = Stored<typeof StoredVerdict>;

export type ActionKey = Pick<OpenAction, 'actor' | 'cause' | 'refusal'>;

export const NOT_PROBED: StoredVerdict = {
  status: 'unknown',
  reason: 'NotProbed',
  message: 'The cluster has not been probed yet.',
  actor: 'nobody',
  next: '',
};

/** Shown in place of a stored verdict that no recent probe confirms. */
export const STALE: StoredVerdict = {
  status: 'unknown',
  reason: 'Stale',
  message: 'The cluster has not been probed recently, so its health is not known.',
  actor: 'platform',
  next: 'The verdict returns with the next probe.',
  alarm: 'unknown',
};
