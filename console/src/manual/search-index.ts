import MiniSearch from 'minisearch';
import { urlOf } from './paths';
import type { Section } from './sections';

export interface Match {
  readonly url: string;
  readonly title: string;
  readonly page: string;
  readonly excerpt: string;
}

interface Entry extends Omit<Match, 'excerpt'> {
  readonly id: number;
  readonly text: string;
  readonly weight: number;
}

const MOST_MATCHES = 12;
const EXCERPT_LENGTH = 160;
const EXCERPT_LEAD = 40;
const FILLER = new Set('a an and can do does how i in is my of on the to what why'.split(' '));

/** The guides rank above the generated reference, and both above the project's history. */
function weightOf(path: string): number {
  if (path === 'CHANGELOG.md' || path.startsWith('docs/adr/')) {
    return 0.2;
  }
  return path.startsWith('docs/reference/') ? 0.4 : 1;
}

/** Indexes in slices, so that typing stays responsive. Returns the search function. */
export async function indexManual(
  pages: ReadonlyMap<string, readonly Section[]>,
): Promise<(query: string) => Match[]> {
  const entries: Entry[] = [...pages]
    .flatMap(([path, sections]) =>
      sections.map(({ id, depth, title, text }) => ({
        url: depth === 1 ? urlOf(path) : `${urlOf(path)}#${id}`,
        title,
        page: sections[0]?.title ?? path,
        text,
        weight: weightOf(path),
      })),
    )
    .map((entry, id) => ({ ...entry, id }));
  const index = new MiniSearch<Entry>({
    fields: ['title', 'page', 'text'],
    tokenize: (text) => text.split(/[^\p{L}\p{N}]+/u),
    processTerm: (term) => (FILLER.has(term.toLowerCase()) ? null : term.toLowerCase()),
    searchOptions: {
      boost: { title: 4, page: 2 },
      boostDocument: (id: number) => entries[id]?.weight ?? 1,
      combineWith: 'AND',
      prefix: true,
    },
  });
  await index.addAllAsync(entries, { chunkSize: 50 });
  return (query) => {
    const exact = index.search(query);
    // Similar words count only if nothing else matches, as after a typo.
    const results = exact.length > 0 ? exact : index.search(query, { fuzzy: 0.2 });
    return results.slice(0, MOST_MATCHES).flatMap(({ id, terms }) => {
      const entry = entries[id as number];
      return entry === undefined
        ? []
        : [{ url: entry.url, title: entry.title, page: entry.page, excerpt: excerptOf(entry.text, terms) }];
    });
  };
}

/** The text around the first matching term, in whole words. */
function excerptOf(text: string, terms: readonly string[]): string {
  // Terms consist of letters and digits, so they need no escaping.
  const at = text.search(new RegExp(`\\b(${terms.join('|')})`, 'i'));
  const start = at <= EXCERPT_LEAD ? 0 : text.lastIndexOf(' ', at - EXCERPT_LEAD) + 1;
  const end = `${text} `.indexOf(' ', Math.min(start + EXCERPT_LENGTH, text.length));
  return `${start > 0 ? '…' : ''}${text.slice(start, end)}${end < text.length ? '…' : ''}`;
}
