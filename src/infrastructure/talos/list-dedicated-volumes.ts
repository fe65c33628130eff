import { Metadata } from '@grpc/grpc-js';
import { parse } from 'yaml';
import { z } from 'zod';
import { collect, type TalosConnection } from './talos-connection';

const Spec = z.object({ location: z.string().default('') });

/** IDs of the volumes that have a block device. Directories, and partitions that were never created, have none. */
export async function listDedicatedVolumes({ state }: TalosConnection, deadline: number): Promise<string[]> {
  const request = { namespace: 'runtime', type: 'VolumeStatuses.block.talos.dev', options: undefined };
  const found = await collect(state.list(request, new Metadata(), { deadline }));
  return found
    .filter(({ resource }) => Spec.parse(parse(resource?.spec?.yamlSpec ?? '') ?? {}).location !== '')
    .flatMap(({ resource }) => resource?.metadata?.id ?? []);
}
