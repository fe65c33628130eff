/** What the server, the CLI and the console share about the lifetimes of clusters. */
import { DAY_SECONDS } from './units';

export const TTL_SECONDS = { min: 60, max: 365 * DAY_SECONDS };

/** Why a cluster can outlast its lifetime. */
export const EXPIRY_BLOCKERS = [
  'Paused',
  'Frozen',
  'Suspended',
  'PlatformRestored',
  'Restoring',
  'BackupMissing',
] as const;
export type ExpiryBlocker = (typeof EXPIRY_BLOCKERS)[number];

/** Each follows "because". */
export const EXPIRY_BLOCKER_TEXTS: Readonly<Record<ExpiryBlocker, string>> = {
  Paused: 'it is paused',
  Frozen: 'platform operators have frozen changes',
  Suspended: 'its tenant is suspended',
  PlatformRestored: 'it is on hold after a platform restore',
  Restoring: 'it is being restored from a backup',
  BackupMissing: 'its final backup could not be taken',
};
