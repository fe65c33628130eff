import { describeWriter } from '../../shared/display-labels';
import type { Effect } from '../../shared/effect';
import type { FieldEdit } from './writer-record';

const MOST_FIELDS = 10;

/** One effect for each person and kind of writer whose changes a sync reverts. */
export function describeReverts(cluster: string, reverts: readonly FieldEdit[]): Effect[] {
  const groups = new Map<string, FieldEdit[]>();
  for (const edit of reverts) {
    const who = `${edit.writer.by} changed with ${describeWriter(edit.writer)}`;
    groups.set(who, [...(groups.get(who) ?? []), edit]);
  }
  return [...groups].map(([who, edits]) => ({
    kind: 'revert',
    what: `what ${who}: ${listFields(edits)}`,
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
