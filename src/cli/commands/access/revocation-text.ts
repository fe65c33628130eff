import { labelOf, warningsOf } from '../../../domain/shared/access-labels';
import type { AccessEntry, Revocation } from '../../api/api-types';
import { relativeAge } from '../../output/relative-age';
import { renderTable, type Column } from '../../output/render-table';

type TenantRevocation = Revocation['tenants'][number];
type Action = TenantRevocation['items'][number]['action'];

/** The last use tells a pipeline's token from a forgotten one. */
export const revocationColumns = (now: number): Column<AccessEntry>[] => [
  { title: 'KIND', cell: (entry) => entry.kind },
  { title: 'NAME', cell: labelOf },
  { title: 'ROLE', cell: (entry) => entry.role ?? '-' },
  { title: 'CREATED BY', cell: (entry) => entry.createdBy ?? '-' },
  { title: 'ROTATED BY', cell: (entry) => entry.rotatedBy ?? '-' },
  { title: 'LAST USED', cell: (entry) => relativeAge(entry.lastUsedAt, now) },
  { title: 'ID', cell: (entry) => (entry.id === entry.name ? '' : entry.id) },
];

const PREVIEW: Readonly<Record<Action, string>> = { end: 'ends', keep: 'stays', unseen: 'new' };
const RESULT: Readonly<Record<Action, string>> = { end: 'ended', keep: 'kept', unseen: 'new, not ended' };

function itemsText({ items }: TenantRevocation, words: typeof PREVIEW, now: number): string {
  if (items.length === 0) {
    return 'Nothing is left to end.\n';
  }
  const columns = revocationColumns(now).map(({ title, cell }) => ({
    title,
    cell: ({ entry }: (typeof items)[number]) => cell(entry),
  }));
  return renderTable(
    items,
    [{ title: 'ACTION', cell: ({ action }) => words[action] }, ...columns],
    undefined,
  );
}

export function revocationText(
  { person, address, tenants }: Revocation,
  stage: 'preview' | 'result',
  now: number,
): string {
  const who = address === null || person.endsWith(`:${address}`) ? person : `${person} (${address})`;
  const sections = tenants.map((one) =>
    [
      `${who} in tenant ${one.tenant}:\n`,
      itemsText(one, stage === 'preview' ? PREVIEW : RESULT, now),
      '\nThis does not end:\n',
      ...one.remaining.map(({ text }) => `  - ${text}\n`),
      ...warningsOf(one).map((warning) => `Warning: ${warning}\n`),
    ].join(''),
  );
  return sections.join('\n');
}
