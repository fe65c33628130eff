import { z } from 'zod';
import { parseResponse, unavailable } from './kubernetes-response';

/** Pages are small: annotations can take 256 KiB per object, and a page must fit the response limit. */
const PAGE_SIZE = 50;
/** One timeout for all pages, so that an endless list fails instead of hanging. */
const LIST_TIMEOUT_MS = 20_000;

/** Yields the items of every page of a collection. `get` returns a body, and must throw on an error status. */
export async function* listItems<T extends z.ZodType>(
  get: (path: string) => Promise<string>,
  collection: string,
  item: T,
  selectors: Readonly<Record<string, string>> = {},
): AsyncGenerator<z.output<T>> {
  // An empty metadata list has `"items": null`.
  const Page = z.object({
    metadata: z.object({ continue: z.string().optional() }).optional(),
    items: z.array(item).nullish(),
  });
  const deadline = Date.now() + LIST_TIMEOUT_MS;
  const query = new URLSearchParams({ ...selectors, limit: String(PAGE_SIZE) });
  while (Date.now() < deadline) {
    const page = parseResponse(Page, await get(`${collection}?${query.toString()}`));
    yield* page.items ?? [];
    if (!page.metadata?.continue) {
      return;
    }
    query.set('continue', page.metadata.continue);
  }
  throw unavailable(`did not finish listing ${collection} within ${LIST_TIMEOUT_MS / 1000} s`);
}
