/** Exports the platform database as a stream of lines. */
export abstract class PlatformRecords {
  /**
   * A consistent online snapshot.
   * @throws DomainError `refused` if this login cannot read a table.
   */
  abstract export(): AsyncIterable<Uint8Array>;
}

export interface RestoredRecords {
  readonly backupAt: Date;
  readonly rows: number;
}
