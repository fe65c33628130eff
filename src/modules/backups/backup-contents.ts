import type { BackupRow } from './backup.repository';

export abstract class BackupContents {
  /** Whether this process has access to the backup store. */
  abstract readonly isReachable: boolean;
  /** Streams the raw snapshot. The stream completes only if the backup is intact. */
  abstract open(backup: BackupRow): Promise<AsyncIterable<Uint8Array>>;
  /** The key with which the API server encrypted the snapshot's Secrets. */
  abstract secretsKey(backup: BackupRow): Promise<string>;
  /** The backup's service-account token Secrets, as `namespace/name`. Undefined if they cannot be listed quickly. */
  abstract accountTokens(backup: BackupRow): Promise<readonly string[] | undefined>;
}
