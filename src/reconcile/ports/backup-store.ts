/** Stores encrypted backups as `<cluster id>/<backup id>` and `platform/<backup id>`. */
export abstract class BackupStore {
  /** Stores an object atomically: it is visible only once complete. */
  abstract put(name: string, content: AsyncIterable<Uint8Array>): Promise<void>;
  /** @throws DomainError `not-found` BACKUP_MISSING. */
  abstract get(name: string): AsyncIterable<Uint8Array>;
  /** The sorted IDs of the complete backups in a folder. */
  abstract list(folder: string): Promise<string[]>;
  /** Deletes an object and any leftovers of an interrupted `put`. Idempotent. */
  abstract delete(name: string): Promise<void>;

  /** Whether `put` would keep this object in the platform's own store. */
  goesToPlatform(_name: string): Promise<boolean> {
    return Promise.resolve(true);
  }
}
