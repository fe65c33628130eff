/** Reads COSI resources of a machine. Talos sends each spec as YAML. */
import { LRUCache } from 'lru-cache';
import { parse } from 'yaml';
import { StateService } from '../../generated/proto/talos/cosi/state';
import { unary } from '../../platform/plumbing/grpc-unary';
import { collect, type TalosConnection } from './connection/talos-connection';

type ResourceType = readonly [namespace: string, type: string];
type ResourceId = readonly [...ResourceType, id: string];

/** The limit of lists that grow with the cluster, and of which little is parsed. */
export const LONG_LIST_BYTES = 8 * 1024 * 1024;

const MAX_SPEC_LENGTH = 128 * 1024;
const MAX_CACHED_LENGTH = 4_096;
const parsed = new LRUCache<string, { readonly spec: unknown }>({ max: 20_000, ttl: 10 * 60_000 });

/** Caches the rarely changing specs that every probe reads. The result is shared, so do not modify it. */
export function parseSpec(yaml: string): unknown {
  if (yaml.length > MAX_SPEC_LENGTH) {
    throw new Error('the resource is too large');
  }
  const entry = parsed.get(yaml) ?? { spec: parse(yaml) as unknown };
  if (yaml.length <= MAX_CACHED_LENGTH) {
    parsed.set(yaml, entry);
  }
  return entry.spec;
}

export async function readResourceYaml(
  { state }: TalosConnection,
  [namespace, type, id]: ResourceId,
  deadline: number,
): Promise<string> {
  const request = { namespace, type, id, options: undefined };
  const { resource } = await unary(state, StateService.get, request, deadline);
  return resource?.spec?.yamlSpec ?? '';
}

export async function readResource(
  connection: TalosConnection,
  id: ResourceId,
  deadline: number,
): Promise<unknown> {
  return parseSpec(await readResourceYaml(connection, id, deadline));
}

export async function listResources(
  { state }: TalosConnection,
  [namespace, type]: ResourceType,
  deadline: number,
  maxBytes?: number,
): Promise<{ readonly id: string; readonly yaml: string }[]> {
  const request = { namespace, type, options: undefined };
  const found = await collect(state, StateService.list, request, { deadline, maxBytes });
  return found.map(({ resource }) => ({
    id: resource?.metadata?.id ?? '',
    yaml: resource?.spec?.yamlSpec ?? '',
  }));
}
