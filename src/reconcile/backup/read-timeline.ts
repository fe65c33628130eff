/** Reads the state of a timeline from the backup store, without a database to restore it into. */
import { DomainError } from '../../domain/shared/errors';
import { REVOCABLE, type Revocations } from '../ports/journal-checks';
import { AuditArchive } from './audit-archive';
import { JournalArchive } from './journal-archive';
import type { PlatformArchive, PlatformBackup } from './platform-archive';
import { headOf, readLines, type JournaledHead, type RecordLine } from './platform-records-format';

export interface HeadedBackup extends PlatformBackup {
  readonly head: JournaledHead;
}

/** Yields the backups whose headers can be read and name a timeline, newest first. */
export async function* backupHeads(archive: PlatformArchive): AsyncGenerator<HeadedBackup> {
  for (const backup of await archive.list()) {
    const head = await headOf(archive.read(backup.id));
    if (head !== undefined) {
      yield { ...backup, head };
    }
  }
}

export async function findBackup(
  archive: PlatformArchive,
  matches: (head: JournaledHead) => boolean,
): Promise<HeadedBackup | undefined> {
  for await (const backup of backupHeads(archive)) {
    if (matches(backup.head)) {
      return backup;
    }
  }
  return undefined;
}

export type Row = Readonly<Record<string, unknown>>;

export interface Selection {
  /** The wanted tables, with their primary keys. */
  readonly tables: ReadonlyMap<string, string>;
  readonly keeps?: (table: string, row: Row) => boolean;
}

export interface TimelineRows {
  /** The last version of each row, by table and key. A deleted row is null. */
  readonly tables: ReadonlyMap<string, ReadonlyMap<string, Row | null>>;
  /** The time of the backup that the rows started from, if any. */
  readonly listedAt: string | undefined;
}

/** Reads a timeline's newest intact backup and its later records. Damaged and missing records are skipped. */
export async function readTimeline(
  archive: PlatformArchive,
  timeline: string,
  selection: Selection,
): Promise<TimelineRows> {
  for await (const { id, head } of backupHeads(archive)) {
    const rows = head.journal.timeline === timeline ? await readBackup(archive, id, selection) : undefined;
    if (rows !== undefined) {
      await rows.replay(archive, timeline, head.journal.number);
      return { tables: rows.tables, listedAt: head.at };
    }
  }
  return readChanges(archive, timeline, selection);
}

/** Reads only the rows that changed in a timeline. */
export async function readChanges(
  archive: PlatformArchive,
  timeline: string,
  selection: Selection,
): Promise<TimelineRows> {
  const rows = new SelectedRows(selection);
  await rows.replay(archive, timeline, 0);
  return { tables: rows.tables, listedAt: undefined };
}

export const CREDENTIALS: Selection = { tables: REVOCABLE };

export function revocationsOf({ tables, listedAt }: TimelineRows): Revocations {
  const rows = new Map<string, string[]>();
  const deleted = new Map<string, string[]>();
  for (const [table, key] of REVOCABLE) {
    const all = [...(tables.get(table) ?? [])];
    rows.set(
      table,
      all.flatMap(([, row]) => (row === null ? [] : [JSON.stringify(row)])),
    );
    deleted.set(
      table,
      all.flatMap(([id, row]) => (row === null ? [JSON.stringify({ [key]: id })] : [])),
    );
  }
  return { rows, deleted, listedAt };
}

/** Returns undefined for a damaged backup. */
async function readBackup(
  archive: PlatformArchive,
  id: string,
  selection: Selection,
): Promise<SelectedRows | undefined> {
  const rows = new SelectedRows(selection);
  try {
    const lines = readLines(archive.read(id));
    // A missing range is skipped, like a missing journal record.
    await rows.add(
      selection.tables.has('audit_events') ? new AuditArchive(archive).expand(lines, () => undefined) : lines,
    );
    return rows;
  } catch (error) {
    if (error instanceof DomainError) {
      return undefined;
    }
    throw error;
  }
}

class SelectedRows {
  readonly tables: ReadonlyMap<string, Map<string, Row | null>>;

  constructor(private readonly selection: Selection) {
    this.tables = new Map([...selection.tables.keys()].map((table) => [table, new Map()]));
  }

  async add(lines: AsyncIterable<RecordLine>): Promise<void> {
    const { tables, keeps = (): boolean => true } = this.selection;
    for await (const line of lines) {
      const key = 'row' in line ? tables.get(line.table) : undefined;
      if ('row' in line && key !== undefined) {
        const row = JSON.parse(line.row) as Row;
        const isKept = line.is === 'row' && keeps(line.table, row);
        if (isKept || line.is === 'delete') {
          this.tables.get(line.table)?.set(String(row[key]), isKept ? row : null);
        }
      }
    }
  }

  async replay(archive: PlatformArchive, timeline: string, after: number): Promise<void> {
    for await (const entry of new JournalArchive(archive).read({ timeline, number: after, previous: 0 })) {
      if ('content' in entry) {
        await this.add(readLines([entry.content]));
      }
    }
  }
}
