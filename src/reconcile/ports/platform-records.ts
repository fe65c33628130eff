export interface InstallationSummary {
  /** When the database was seeded. A platform restore keeps this time. */
  readonly installedAt: Date;
  /** The installation has neither clusters nor etcd backups. */
  readonly isEmpty: boolean;
  readonly timeline: string;
}

/** The rows that changed since the previous journal record. */
export interface ChangedRows {
  readonly timeline: string;
  readonly number: number;
  readonly previous: number;
  /** The record's first line, which `lines` also starts with. */
  readonly head: string;
  readonly lines: AsyncIterable<Uint8Array>;
}

/** A full range of one tenant's audit log, which never changes again. */
export interface AuditRange {
  readonly tenantId: string;
  /** The number of its first row. */
  readonly first: string;
  /** The number and the hash, in hexadecimal, of its last row. */
  readonly last: string;
  readonly hash: string;
}

export interface StoredRange extends AuditRange {
  readonly name: string;
}

/** Exports the platform database as streams of lines. */
export abstract class PlatformRecords {
  /**
   * Streams a consistent snapshot, with the names of the `stored` ranges in place of their rows.
   * @throws DomainError `refused` if the database user cannot read a table.
   */
  abstract export(stored?: readonly StoredRange[]): AsyncIterable<Uint8Array>;
  abstract listAuditRanges(): Promise<AuditRange[]>;
  /** Undefined if some of the range's rows are missing or were changed. */
  abstract exportAuditRange(range: AuditRange): Promise<Uint8Array | undefined>;
  /** Passes the changed rows to `store`, one caller at a time. If it fails, the next call includes them again. */
  abstract takeChanges(store: (changes: ChangedRows) => Promise<void>): Promise<void>;
  /** The age in seconds of the oldest change that no record has; undefined if there is none. */
  abstract backlogSeconds(): Promise<number | undefined>;
  abstract summarize(): Promise<InstallationSummary>;
}

export interface RestoredRecords {
  readonly backupAt: Date;
  readonly rows: number;
  /** The number of journal records that were replayed, and the time of the last one. */
  readonly records: number;
  readonly until: Date;
  readonly gaps: readonly string[];
}
