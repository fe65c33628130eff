import { z } from 'zod';
import type { KubernetesAnswer, KubernetesCall } from './kubernetes-call';
import { parseResponse, unavailable } from './kubernetes-response';

export const Metadata = z.object({
  name: z.string().default(''),
  namespace: z.string().default(''),
  annotations: z.record(z.string(), z.string()).default({}),
  creationTimestamp: z.string().optional(),
  deletionTimestamp: z.string().optional(),
  ownerReferences: z.array(z.object({ kind: z.string() })).default([]),
});
export type ObjectMetadata = z.output<typeof Metadata>;
export type Listed = Pick<ObjectMetadata, 'name' | 'namespace' | 'deletionTimestamp'>;

/** An empty metadata list has `"items": null`. */
const Page = z.object({
  metadata: z.object({ continue: z.string().optional() }).optional(),
  items: z.array(z.object({ metadata: Metadata })).nullish(),
});
const METADATA_ONLY = 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json';
/** Pages are small: annotations can take 256 KiB per object, and a page must fit the response limit. */
const PAGE_SIZE = 50;
/** One timeout for all pages, so that an endless list fails instead of hanging. */
const LIST_TIMEOUT_MS = 20_000;

interface Selection {
  readonly fieldSelector?: string;
  readonly where?: (metadata: ObjectMetadata) => boolean;
}

/** Reads every page of a collection. `send` must throw on an error status. */
export async function listMetadata(
  send: (call: KubernetesCall) => Promise<KubernetesAnswer>,
  collection: string,
  { where = () => true, ...selectors }: Selection = {},
): Promise<readonly Listed[]> {
  const deadline = Date.now() + LIST_TIMEOUT_MS;
  const query = new URLSearchParams({ ...selectors, limit: String(PAGE_SIZE) });
  const found: Listed[] = [];
  while (Date.now() < deadline) {
    const path = `${collection}?${query.toString()}`;
    const page = parseResponse(Page, (await send({ method: 'GET', path, accept: METADATA_ONLY })).body);
    for (const { metadata } of (page.items ?? []).filter((item) => where(item.metadata))) {
      const { name, namespace, deletionTimestamp } = metadata;
      found.push({ name, namespace, deletionTimestamp });
    }
    if (!page.metadata?.continue) {
      return found;
    }
    query.set('continue', page.metadata.continue);
  }
  throw unavailable(`did not finish listing ${collection} within ${LIST_TIMEOUT_MS / 1000} s`);
}
