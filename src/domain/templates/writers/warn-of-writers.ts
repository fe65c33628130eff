import { describeUndo, describeWriter } from '../../shared/display-labels';
import type { Violation } from '../../shared/errors';
import type { WriterKind } from './writer';
import type { FieldEdit, WriterRecord } from './writer-record';

const MOST_FIELDS = 10;

/** One warning for each person and kind of writer whose changes a sync reverts. */
export function warnOfReverts(cluster: string, reverts: readonly FieldEdit[]): Violation[] {
  const groups = new Map<string, FieldEdit[]>();
  for (const edit of reverts) {
    const who = `${edit.writer.by} changed with ${describeWriter(edit.writer)}`;
    groups.set(who, [...(groups.get(who) ?? []), edit]);
  }
  return [...groups].map(([who, edits]) => ({
    path: '',
    code: 'REVERTS_CHANGE',
    reason: `This sync reverts what ${who}: ${listFields(edits)}.`,
    remedy: `To keep those changes, copy them from: quorate template export ${cluster}`,
  }));
}

/** An added or removed document stands for its fields. */
function listFields(edits: readonly FieldEdit[]): string {
  const documents = edits.map(({ path }) => path).filter((path) => /^\w+\[[^\]]*\]$/.test(path));
  const paths = edits
    .map(({ path }) => path)
    .filter((path) => !documents.some((document) => path.startsWith(`${document}.`)));
  const rest = paths.length - MOST_FIELDS;
  return `${paths.slice(0, MOST_FIELDS).join(', ')}${rest > 0 ? ` and ${rest} more` : ''}`;
}

/** Warns a command or a file that another copy of the template will undo its change. The console says so in its forms. */
export function warnOfUndo({ source }: WriterRecord, kind: WriterKind | undefined): Violation[] {
  return source !== undefined && source.kind !== kind && (kind === 'command' || kind === 'file')
    ? [{ path: '', code: 'UNDONE_BY_SYNC', ...describeUndo(source) }]
    : [];
}
