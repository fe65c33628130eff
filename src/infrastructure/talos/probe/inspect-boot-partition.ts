/**
 * Detects an installer that failed after partitioning. Talos takes any disk with a META partition for an installation,
 * so such a machine runs normally, but only for as long as it boots from its install medium.
 */
import { z } from 'zod';
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import { listResources, parseSpec } from '../read-resource';
import type { TalosConnection } from '../connection/talos-connection';

const text = z.string().default('');
/** `name` is the filesystem, and empty when there is none. */
const Volume = z.object({ name: text, parent: text, partition_label: text });

export async function inspectBootPartition(
  connection: TalosConnection,
  deadline: number,
): Promise<Pick<MachineFacts, 'lacksBootLoader'>> {
  const found = await listResources(connection, ['runtime', 'DiscoveredVolumes.block.talos.dev'], deadline);
  const volumes = found.map(({ yaml }) => Volume.parse(parseSpec(yaml) ?? {}));
  const meta = volumes.find((v) => v.partition_label === 'META' && !v.parent.startsWith('loop'));
  const partition = (label: string): z.output<typeof Volume> | undefined =>
    volumes.find((v) => v.parent === meta?.parent && v.partition_label === label);
  // GRUB keeps the system in BOOT. systemd-boot has no such partition, and keeps it in EFI.
  return (partition('BOOT') ?? partition('EFI'))?.name === '' ? { lacksBootLoader: true } : {};
}
