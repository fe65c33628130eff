/** The platform backup format: a header line, one `table {row}` line per row, and a final row count. */
import { DomainError } from '../../../domain/shared/errors';

export interface RecordsHead {
  readonly at: string;
  /** The migrations that were applied to the backed-up database. */
  readonly migrations: readonly string[];
  /** The last sequence number that the outbox relay assigned. */
  readonly published: string;
}

export type RecordLine =
  | { readonly is: 'head'; readonly head: RecordsHead }
  | { readonly is: 'row'; readonly table: string; readonly row: string }
  | { readonly is: 'end'; readonly rows: number };

const HEAD = 'quorate-records-1 ';
const END = 'end ';
const ROW = /^([a-z_]+) (\{.*\})$/s;

export const headLine = (head: RecordsHead): string => `${HEAD}${JSON.stringify(head)}\n`;
export const rowLine = (table: string, row: string): string => `${table} ${row}\n`;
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
  if (line.startsWith(HEAD)) {
    return { is: 'head', head: parseHead(line.slice(HEAD.length)) };
  }
  if (line.startsWith(END)) {
    return { is: 'end', rows: Number(line.slice(END.length)) };
  }
  const [, table, row] = ROW.exec(line) ?? [];
  if (table === undefined || row === undefined) {
    throw unreadable();
  }
  return { is: 'row', table, row };
}

/** Splits on line feeds only, because JSON does not escape Unicode line separators. */
export async function* readLines(source: AsyncIterable<Uint8Array>): AsyncGenerator<RecordLine> {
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
