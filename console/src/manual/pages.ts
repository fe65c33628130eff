/** The manual of this release, bundled with the console. Each page is a chunk of its own. */
import { Marked } from 'marked';
import { gfmHeadingId } from 'marked-gfm-heading-id';
import type { LoaderFunctionArgs } from 'react-router';
import { loadChunk } from '../ui/load-chunk';
import { contentsOf, type Guide } from './contents';
import { byPath, INDEX, isApiReference, resolveLink, urlOf } from './paths';
import type { Heading } from './sections';

const PAGES = byPath(
  import.meta.glob<string>(
    ['../../../docs/**/*.md', '../../../{README,CHANGELOG,CONTRIBUTING,SECURITY}.md'],
    {
      query: '?raw',
      import: 'default',
    },
  ),
);
// vite.config.mts implements this query.
const HEADINGS = byPath(
  import.meta.glob<Heading[]>(
    ['../../../docs/**/*.md', '../../../{README,CHANGELOG,CONTRIBUTING,SECURITY}.md'],
    { query: '?headings', import: 'default', eager: true },
  ),
);
const IMAGES = byPath(
  import.meta.glob<string>('../../../docs/images/*', { query: '?url', import: 'default', eager: true }),
);

export interface ManualData {
  readonly url: string;
  /** Undefined for an unknown page. */
  readonly html: string | undefined;
  readonly headings: readonly Heading[];
  readonly guides: readonly Guide[];
}

export async function loadManual({ params }: LoaderFunctionArgs): Promise<ManualData> {
  const wanted = (params['*'] ?? '').replace(/\/$/, '');
  const path = wanted === '' || wanted === 'docs' ? INDEX : wanted;
  const [page, guides] = await Promise.all([loadPage(path), loadGuides()]);
  return {
    url: urlOf(path),
    html: page && render(page.markdown, path),
    headings: page?.headings ?? [],
    guides,
  };
}

async function loadPage(
  path: string,
): Promise<{ markdown: string; headings: readonly Heading[] } | undefined> {
  if (isApiReference(path)) {
    return (await loadChunk(import('./api-reference/load-reference').then((m) => m.loadReference)))(path);
  }
  const markdown = await markdownOf(path);
  return markdown === undefined ? undefined : { markdown, headings: HEADINGS.get(path) ?? [] };
}

export async function loadGuides(): Promise<Guide[]> {
  return contentsOf((await markdownOf(INDEX)) ?? '', (page) => HEADINGS.get(page));
}

async function markdownOf(path: string): Promise<string | undefined> {
  const load = PAGES.get(path);
  return load === undefined ? undefined : loadChunk(load());
}

/** The text is bundled with the console, or is the API reference, which escapes what it quotes. So it is trusted. */
function render(markdown: string, path: string): string {
  const marked = new Marked(gfmHeadingId(), {
    walkTokens(token) {
      if (token.type === 'image') {
        token.href = IMAGES.get(resolveLink(String(token.href), path).path) ?? '';
      }
    },
    renderer: {
      link({ href, tokens }) {
        if (/^https?:/.test(href)) {
          return false;
        }
        const target = resolveLink(href, path);
        const text = this.parser.parseInline(tokens);
        // Source files are not served, so a link to one becomes text.
        return PAGES.has(target.path) || isApiReference(target.path)
          ? `<a href="${urlOf(target.path)}${target.hash}">${text}</a>`
          : text;
      },
    },
  });
  // Wide tables and code scroll, which needs the keyboard's focus.
  return marked.parse(markdown, { async: false }).replaceAll(/<(pre|table)>/g, '<$1 tabindex="0">');
}
