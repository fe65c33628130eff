/** How far the transfer of a snapshot is, and when it counts as stalled. */
import { z } from 'zod';
import type { Stored } from '../shared/stored';
import { DAY_MS, MINUTE_MS } from '../shared/units';

const MIB = 2 ** 20;

/** A transfer that moves fewer bytes than this in this time has stalled. */
export const MIN_PROGRESS = { bytes: MIB, ms: 5 * MINUTE_MS } as const;
/** Eight times the largest quota that etcd suggests. A machine could otherwise fill the store with one snapshot. */
export const MAX_SNAPSHOT_BYTES = 64 * 2 ** 30;
/** The longest that a step or a deletion waits for a transfer, even if it makes progress. */
export const LONGEST_TRANSFER_MS = DAY_MS;
/** An older report is from a process that has ended. */
const REPORT_VALID_MS = 90_000;

export const TRANSFER_PHASES = ['snapshot', 'verify', 'read', 'upload'] as const;
export type TransferPhase = (typeof TRANSFER_PHASES)[number];

export const TransferProgress = z.object({
  phase: z.enum(TRANSFER_PHASES),
  /** The bytes of this phase so far. */
  bytes: z.number(),
  at: z.date(),
});
export type TransferProgress = Stored<typeof TransferProgress>;

const WORK: Readonly<Record<TransferPhase, string>> = {
  snapshot: 'backing up etcd',
  verify: 'verifying the new backup',
  read: 'reading the backup to restore',
  upload: 'uploading the backup to the control plane',
};

export const describeTransfer = ({ phase, bytes }: Omit<TransferProgress, 'at'>): string =>
  `${WORK[phase]}: ${Math.floor(bytes / MIB)} MiB so far`;

export const isReportCurrent = (at: Date, now: Date): boolean =>
  now.getTime() - at.getTime() < REPORT_VALID_MS;
