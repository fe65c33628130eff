/** Exports the platform database as a stream of lines. */
export abstract class PlatformRecords {
  /** Streams a consistent snapshot. @throws DomainError `refused` if the database user cannot read a table. */
  abstract export(): AsyncIterable<Uint8Array>;
}

export interface RestoredRecords {
  readonly backupAt: Date;
  readonly rows: number;
}
