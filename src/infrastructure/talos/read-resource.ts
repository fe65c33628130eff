/** Reads COSI resources of a machine. Talos sends each spec as YAML. */
import { Metadata } from '@grpc/grpc-js';
import { parse } from 'yaml';
import { StateService } from '../../generated/proto/talos/cosi/state';
import { collect, unary, type TalosConnection } from './talos-connection';
import { BoundedCache } from '../../platform/bounded-cache';

type ResourceType = readonly [namespace: string, type: string];
type ResourceId = readonly [...ResourceType, id: string];

const MAX_CACHED_LENGTH = 4_096;
const parsed = new BoundedCache<unknown>({ maxEntries: 20_000, maxAgeMs: 10 * 60_000, now: Date.now });

/** Caches the rarely changing specs that every probe reads. The result is shared, so do not modify it. */
export function parseSpec(yaml: string): unknown {
  const spec: unknown = parsed.get(yaml) ?? parse(yaml);
  if (yaml.length <= MAX_CACHED_LENGTH) {
    parsed.set(yaml, spec);
  }
  return spec;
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
): Promise<{ readonly id: string; readonly yaml: string }[]> {
  const found = await collect(
    state.list({ namespace, type, options: undefined }, new Metadata(), { deadline }),
  );
  return found.map(({ resource }) => ({
    id: resource?.metadata?.id ?? '',
    yaml: resource?.spec?.yamlSpec ?? '',
  }));
}
