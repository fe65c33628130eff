/** The evidence of the changes that have failed on a control plane. It outlasts their machines, as `clusters.failed_changes`. */
import { z } from 'zod';
import { MachineShape } from '../../sizes/size-tiers';
import { word, type Stored } from '../../shared/stored';

export type Symptom =
  | 'NotInstalled'
  | 'NotStarted'
  | 'ConfigRejected'
  | 'BootBlocked'
  | 'ComponentDown'
  | 'NotReady'
  | 'Overloaded'
  | 'Lost'
  /** These two are the outcomes of an upgrade in place. */
  | 'RolledBack'
  | 'UpgradeTimedOut';

export const Failure = z.object({
  at: z.date(),
  /** The cluster's generation then. */
  generation: z.number(),
  symptom: word<Symptom>(),
  /** It is the tenant's if the tenant's patch, load or machine is the likely cause. */
  cause: z.enum(['tenant', 'platform']),
  /** Tenants read it, so it names no provider. */
  message: z.string(),
});
export type Failure = Stored<typeof Failure>;

export const FailedRelease = Failure.extend({
  talosVersion: z.string(),
  /** The release that the control plane ran before, if that is known. */
  workingVersion: z.string().optional(),
  /** The component that did not work on a member that was upgraded in place. */
  component: z.string().optional(),
  /** It has failed on a new machine, so the only etcd member must not reboot into it. */
  onSuccessor: z.literal(true).optional(),
  /** The successor of a member that the release has broken. After its failure, only a new attempt requests another. */
  replacement: z
    .object({ oldRequestId: z.string(), requestId: z.string(), hasFailed: z.literal(true).optional() })
    .optional(),
});
export type FailedRelease = Stored<typeof FailedRelease>;

/** The latest failure of a new machine in a resize or a move. */
export const FailedAttempts = Failure.extend({
  attempts: z.number(),
  /** No further attempt follows. After a resize, the control plane keeps this size. */
  halt: z.object({ replicas: z.number(), shape: MachineShape.optional() }).optional(),
});
export type FailedAttempts = Stored<typeof FailedAttempts>;

export const FailedChanges = z.object({
  release: FailedRelease.optional(),
  resize: FailedAttempts.optional(),
  move: FailedAttempts.optional(),
  renewal: Failure.optional(),
});
export type FailedChanges = Stored<typeof FailedChanges>;
