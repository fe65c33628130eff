/** Finds the storages on which a new disk can hold the data of an earlier one. */
import type { ProxmoxApi } from '../proxmox-api';
import type { ProxmoxOptions } from '../proxmox-options';

/** On these, a block that a disk has not written reads as zeros. */
const ZEROING_TYPES: ReadonlySet<string> = new Set([
  'btrfs',
  'cifs',
  'dir',
  'glusterfs',
  'lvmthin',
  'nfs',
  'rbd',
  'zfs',
  'zfspool',
]);

/** An entry of the cluster's storage.cfg. */
export interface StorageConfig {
  readonly storage: string;
  readonly type: string;
  readonly vgname?: string;
  /** LVM zeroes a volume before it frees it. */
  readonly saferemove?: number;
}

/** Proxmox omits the storages on which the token has no privilege. */
export const readStorageConfigs = (api: ProxmoxApi): Promise<StorageConfig[]> => api.get('/storage');

/**
 * Returns a reason with its fix for each such storage. The control planes' storage counts for the workers' agent too,
 * because its freed blocks have the clusters' keys. So does a storage that frees blocks into the same volume group.
 */
export async function findOldBlocks(
  api: ProxmoxApi,
  { storage, workerStorage, zeroedStorages }: ProxmoxOptions,
): Promise<string[]> {
  const all = await readStorageConfigs(api);
  const used = [workerStorage, storage].filter((name) => !zeroedStorages.includes(name));
  const thick = all.filter(({ type }) => type === 'lvm');
  const groups = thick.filter((one) => used.includes(one.storage)).map(({ vgname }) => vgname);
  const neighbors = thick
    .filter((one) => groups.includes(one.vgname) && !zeroedStorages.includes(one.storage))
    .map((one) => one.storage);
  return [...new Set([...used, ...neighbors])].flatMap(
    (name) =>
      describeOldBlocks(
        name,
        all.find((one) => one.storage === name),
      ) ?? [],
  );
}

function describeOldBlocks(name: string, config: StorageConfig | undefined): string | undefined {
  if (config === undefined) {
    return `the storage ${name} does not exist, or the token needs Datastore.Audit on it to check that it zeroes its blocks`;
  }
  if (config.type === 'lvm') {
    return config.saferemove === 1
      ? undefined
      : `the storage ${name} gives new disks the data of deleted ones; run \`pvesm set ${name} --saferemove 1\`, and wipe the blocks that were freed earlier, as "Old data on new disks" in docs/how-to/proxmox.md describes`;
  }
  return ZEROING_TYPES.has(config.type)
    ? undefined
    : `the storage ${name} of type ${config.type} may give new disks the data of deleted ones; if it zeroes its blocks, name it in PROXMOX_ZEROED_STORAGES`;
}
