/** The reference is derived in the browser from the server's own document, so neither a build nor a start waits for it. */
import { sectionsOf, type Heading } from '../sections';
import type { OpenApi } from './openapi';
import { referencePages } from './reference-pages';

let pages: ReadonlyMap<string, string> | undefined;

/** Undefined for an unknown page. */
export async function loadReference(
  path: string,
): Promise<{ markdown: string; headings: Heading[] } | undefined> {
  if (pages === undefined) {
    const response = await fetch('/api/v1/openapi.json');
    if (!response.ok) {
      throw new Error(`The OpenAPI document could not be loaded: HTTP ${response.status}`);
    }
    pages = referencePages((await response.json()) as OpenApi);
  }
  const markdown = pages.get(path);
  return markdown === undefined ? undefined : { markdown, headings: sectionsOf(markdown) };
}
