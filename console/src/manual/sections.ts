/** Splits a page of the manual at its headings. The build runs this, so the browser parses only the page that it shows. */
import { Marked, type MarkedToken, type Token } from 'marked';
import { getHeadingList, gfmHeadingId } from 'marked-gfm-heading-id';

export interface Heading {
  readonly id: string;
  readonly depth: number;
  readonly title: string;
}

export interface Section extends Heading {
  /** The text up to the next heading, without markup. */
  readonly text: string;
}

/** The first section has the page's title. */
export function sectionsOf(markdown: string): Section[] {
  const marked = new Marked(gfmHeadingId());
  // Rendering assigns the IDs, as it does in the browser.
  marked.parse(markdown, { async: false });
  const ids = getHeadingList().map(({ id }) => id);
  const found: { heading: Heading; blocks: Token[] }[] = [];
  for (const token of marked.lexer(markdown) as MarkedToken[]) {
    if (token.type === 'heading') {
      const heading = { id: ids[found.length] ?? '', depth: token.depth, title: textOf(token) };
      found.push({ heading, blocks: [] });
    } else {
      found.at(-1)?.blocks.push(token);
    }
  }
  return found.map(({ heading, blocks }) => ({
    ...heading,
    text: blocks.map(textOf).join(' ').replaceAll(/\s+/g, ' ').trim(),
  }));
}

function textOf(any: Token): string {
  const token = any as MarkedToken;
  if (token.type === 'table') {
    const cells = token.rows.flat();
    return cells.map(({ tokens }) => tokens.map(textOf).join('')).join(' · ');
  }
  if (token.type === 'list') {
    return token.items.flatMap(({ tokens }) => tokens.map(textOf)).join(' ');
  }
  if ('tokens' in token && token.tokens !== undefined) {
    return token.tokens.map(textOf).join('');
  }
  return 'text' in token && token.type !== 'html' ? token.text : ' ';
}
