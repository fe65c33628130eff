import { z } from 'zod';
import type { KubernetesResponse, KubernetesCall } from './kubernetes-call';
import { listItems } from './list-items';

export const Metadata = z.object({
  name: z.string().default(''),
  namespace: z.string().default(''),
  annotations: z.record(z.string(), z.string()).default({}),
  creationTimestamp: z.string().optional(),
  deletionTimestamp: z.string().optional(),
  ownerReferences: z.array(z.object({ kind: z.string() })).default([]),
});
export type ObjectMetadata = z.output<typeof Metadata>;
export type Listed = Pick<ObjectMetadata, 'name' | 'namespace' | 'creationTimestamp' | 'deletionTimestamp'>;

export const METADATA_ONLY =
  'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json';

interface Selection {
  readonly fieldSelector?: string;
  readonly where?: (metadata: ObjectMetadata) => boolean;
}

/** Reads every page of a collection. `send` must throw on an error status. */
export async function listMetadata(
  send: (call: KubernetesCall) => Promise<KubernetesResponse>,
  collection: string,
  { where = () => true, ...selectors }: Selection = {},
): Promise<readonly Listed[]> {
  const found: Listed[] = [];
  const get = async (path: string): Promise<string> =>
    (await send({ method: 'GET', path, accept: METADATA_ONLY })).body;
  for await (const { metadata } of listItems(get, collection, z.object({ metadata: Metadata }), selectors)) {
    if (where(metadata)) {
      const { name, namespace, creationTimestamp, deletionTimestamp } = metadata;
      found.push({ name, namespace, creationTimestamp, deletionTimestamp });
    }
  }
  return found;
}
