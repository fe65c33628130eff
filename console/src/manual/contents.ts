/** Derives the manual's navigation from its index page, so that there is one list of pages to maintain. */
import { Marked, type MarkedToken, type Token } from 'marked';
import { INDEX, isApiReference, resolveLink, urlOf } from './paths';
import type { Heading } from './sections';

interface ContentsLink {
  readonly label: string;
  readonly url: string;
}
interface Task {
  readonly title: string;
  readonly links: readonly ContentsLink[];
}
export interface Guide {
  readonly title: string;
  readonly tasks: readonly Task[];
}
export type Reader = 'tenant' | 'operator';
type HeadingsOf = (path: string) => readonly Heading[] | undefined;

const READERS: Readonly<Record<string, Reader>> = { 'Tenant guide': 'tenant', 'Operator guide': 'operator' };

export const linksOf = ({ tasks }: Guide): readonly ContentsLink[] => tasks.flatMap(({ links }) => links);

/** Whose guide lists this section or, if none lists the section itself, its page. */
export function readersOf(guides: readonly Guide[], url: string): Reader[] {
  const listing = (wanted: string): Reader[] =>
    guides.flatMap((guide) =>
      linksOf(guide).some((link) => link.url === wanted) ? (READERS[guide.title] ?? []) : [],
    );
  const ofSection = listing(url);
  return ofSection.length > 0 ? ofSection : listing(url.replace(/#.*/, ''));
}

/** Each table of the index is a guide, and each row a task. A link is labeled with the heading that it leads to. */
export function contentsOf(index: string, headingsOf: HeadingsOf): Guide[] {
  const guides: Guide[] = [];
  let title = '';
  for (const token of new Marked().lexer(index) as MarkedToken[]) {
    if (token.type === 'heading') {
      title = token.text;
    } else if (token.type === 'table') {
      const tasks = token.rows.map(([task, pages]) => ({
        title: task?.text ?? '',
        links: linksIn(pages?.tokens ?? [], headingsOf),
      }));
      guides.push({ title, tasks });
    }
  }
  return guides;
}

function linksIn(tokens: readonly Token[], headingsOf: HeadingsOf): ContentsLink[] {
  return (tokens as MarkedToken[])
    .filter((token) => token.type === 'link')
    .flatMap(({ href }) => {
      const { path, hash } = resolveLink(href, INDEX);
      if (isApiReference(path)) {
        return [{ label: 'API reference', url: urlOf(path) }];
      }
      const heading = headingsOf(path)?.find(({ id }) => hash === '' || hash === `#${id}`);
      return heading === undefined ? [] : [{ label: heading.title, url: urlOf(path) + hash }];
    });
}
