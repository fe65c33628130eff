/** What a machine stores about its repair and its removal. */
import { z } from 'zod';
import { Repair } from '../../../machines/repair';
import type { Stored } from '../../../shared/stored';

/** When a control-plane machine's removal reached each stage that probes cannot show. */
export const Removal = z.object({
  /** When the removal of a machine listed by ID was requested. Other machines use their request's deprovision time. */
  requestedAt: z.date().optional(),
  /** When the machine was first told to leave etcd. After a timeout, a peer removes it. */
  leaveAskedAt: z.date().optional(),
  /** When the machine was first seen missing from the etcd member list. */
  leftAt: z.date().optional(),
  /** When it was found to have claimed local volumes, or they could not be listed. It is then not reset. */
  volumesKeptAt: z.date().optional(),
  /** When it was given up as a new machine that had failed. */
  failedAt: z.date().optional(),
  /** When such a machine, which is protected, was last told to shut down. */
  shutDownAt: z.date().optional(),
});
export type Removal = Stored<typeof Removal>;

/** The progress of a drain: the machine's Node is cordoned and its pods are being evicted. */
export const NodeDrain = z.object({
  startedAt: z.date(),
  triedAt: z.date(),
  /** The pods that remained after the latest eviction attempt, as `namespace/name`, or else the attached volumes. */
  left: z.array(z.string()),
  /** The PodDisruptionBudgets that refused the latest evictions, as `namespace/name`. */
  budgets: z.array(z.string()).optional(),
  /** The creation time of the newest pod that the drain found at first, by the API server's clock. */
  newestPodAt: z.string().optional(),
  /** When a budget last refused an eviction. */
  blockedAt: z.date().optional(),
  /** When an attempt last failed. */
  failedAt: z.date().optional(),
  /** Why the latest attempt could not cordon the Node or list its pods. */
  failure: z.string().optional(),
  endedAt: z.date().optional(),
});
export type NodeDrain = Stored<typeof NodeDrain>;

/** When the first and the latest call to reset or shut down a machine were made, including calls that failed. */
export const ResetAttempts = z.object({
  firstAt: z.date(),
  lastAt: z.date(),
});
export type ResetAttempts = Stored<typeof ResetAttempts>;

export const MACHINE_REMOVAL_COLUMNS = {
  repair: Repair,
  removal: Removal,
  drain: NodeDrain,
  /** When the machine last accepted a reset call. */
  resetSentAt: z.date(),
  resetAttempts: ResetAttempts,
};
