import type { BackupRow } from './backup.repository';

/** Reads decrypted backups from the store. */
export abstract class BackupContents {
  /** Whether this process reaches the store at all. */
  abstract readonly isReachable: boolean;
  /** Streams the raw snapshot. The stream completes only if the backup is intact. */
  abstract open(backup: BackupRow): Promise<AsyncIterable<Uint8Array>>;
}
