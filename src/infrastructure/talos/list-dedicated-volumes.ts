import { z } from 'zod';
import { listResources, parseSpec } from './read-resource';
import type { TalosConnection } from './connection/talos-connection';

const Spec = z.object({ location: z.string().default('') });

/** IDs of the volumes that have a block device. Directories, and partitions that were never created, have none. */
export async function listDedicatedVolumes(connection: TalosConnection, deadline: number): Promise<string[]> {
  const found = await listResources(connection, ['runtime', 'VolumeStatuses.block.talos.dev'], deadline);
  return found.filter(({ yaml }) => Spec.parse(parseSpec(yaml) ?? {}).location !== '').map(({ id }) => id);
}
