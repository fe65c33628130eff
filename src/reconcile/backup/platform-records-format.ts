/**
 * The format of platform backups and journal records: a header line, one `table {row}` line per row, and a final count of
 * those lines. A journal record also has `-table {key}` lines, which delete a row or its earlier version. A backup
 * has an `audit NAME` line after its header for each audit range that is stored apart from it.
 */
import { DomainError } from '../../domain/shared/errors';

export interface JournalPosition {
  /** Identifies one history of the database. A platform restore starts a new one. */
  readonly timeline: string;
  /** A record's own number, or the highest number that a backup covers. Failed attempts leave unused numbers. */
  readonly number: number;
  /** The last record that the database had confirmed as stored; 0 if none. */
  readonly previous: number;
}

export interface RecordsHead {
  readonly at: string;
  /** The migrations that were applied to the backed-up database. */
  readonly migrations: readonly string[];
  /** The last sequence number that the outbox relay assigned. */
  readonly published: string;
  /** Absent in backups of releases without a journal. */
  readonly journal?: JournalPosition;
  /** The platform tenant's ID. This and the following fields are absent in the files of releases before 0.7.0. */
  readonly installation?: string | null;
  /** The start times of the newest transactions whose changes no earlier record has. */
  readonly transactions?: readonly string[];
  /** Set if the database had lost changes, which `timeline` has. The database is complete up to `since`. */
  readonly loss?: { readonly timeline: string; readonly since: string } | null;
}

export type JournaledHead = RecordsHead & { readonly journal: JournalPosition };

export type RecordLine =
  | { readonly is: 'head'; readonly head: RecordsHead }
  | { readonly is: 'row' | 'delete'; readonly table: string; readonly row: string }
  | { readonly is: 'range'; readonly name: string }
  | { readonly is: 'end'; readonly rows: number };

const HEADS = { backup: 'quorate-records-1 ', journal: 'quorate-journal-1 ' } as const;
const END = 'end ';
const RANGE = /^audit ([\w-]+)$/;
const ROW = /^(-?)([a-z_]+) (\{.*\})$/s;

export const headLine = (head: RecordsHead, of: keyof typeof HEADS = 'backup'): string =>
  `${HEADS[of]}${JSON.stringify(head)}\n`;
export const rowLine = (table: string, row: string): string => `${table} ${row}\n`;
export const deleteLine = (table: string, key: string): string => `-${rowLine(table, key)}`;
export const rangeLine = (name: string): string => `audit ${name}\n`;
export const endLine = (rows: number): string => `${END}${rows}\n`;

const unreadable = (): DomainError =>
  new DomainError('refused', 'RECORDS_UNREADABLE', 'unsupported backup format');

function parseHead(text: string): RecordsHead {
  try {
    return JSON.parse(text) as RecordsHead;
  } catch {
    throw unreadable();
  }
}

function parseLine(line: string): RecordLine {
  const start = Object.values(HEADS).find((one) => line.startsWith(one));
  if (start !== undefined) {
    return { is: 'head', head: parseHead(line.slice(start.length)) };
  }
  if (line.startsWith(END)) {
    return { is: 'end', rows: Number(line.slice(END.length)) };
  }
  const [, minus, table, row] = ROW.exec(line) ?? [];
  if (table !== undefined && row !== undefined) {
    return { is: minus === '' ? 'row' : 'delete', table, row };
  }
  const [, name] = RANGE.exec(line) ?? [];
  if (name === undefined) {
    throw unreadable();
  }
  return { is: 'range', name };
}

/** Splits on line feeds only, because JSON does not escape Unicode line separators. */
export async function* readLines(
  source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): AsyncGenerator<RecordLine> {
  let rest: Buffer[] = [];
  for await (const chunk of source) {
    let from = 0;
    for (let at = chunk.indexOf(10); at >= 0; at = chunk.indexOf(10, from)) {
      yield parseLine(Buffer.concat([...rest, chunk.subarray(from, at)]).toString('utf8'));
      rest = [];
      from = at + 1;
    }
    if (from < chunk.length) {
      rest.push(Buffer.from(chunk.subarray(from)));
    }
  }
}

/** Takes the header from the start of `lines`. */
export async function readHead(lines: AsyncGenerator<RecordLine>): Promise<RecordsHead> {
  const first = await lines.next();
  if (first.done === true || first.value.is !== 'head') {
    throw new DomainError('refused', 'RECORDS_UNREADABLE', 'the backup has no header');
  }
  return first.value.head;
}

/** Reads only the header. Returns undefined if it has no position, or the object is missing or cannot be decrypted. */
export async function headOf(
  source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): Promise<JournaledHead | undefined> {
  const lines = readLines(source);
  try {
    const { journal, ...head } = await readHead(lines);
    return journal && { ...head, journal };
  } catch (error) {
    if (error instanceof DomainError) {
      return undefined;
    }
    throw error;
  } finally {
    await lines.return(undefined);
  }
}
