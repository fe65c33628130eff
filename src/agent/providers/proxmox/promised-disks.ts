/** The disk space that guests were promised. A thin storage reports as free what they have not written yet. */
import { inBatches, ProxmoxError, type ProxmoxApi } from './proxmox-api';
import type { VmConfig } from './vm-config';
import type { Survey } from './vm-finder';
import { volumesOf } from './volumes';
import type { Storage } from './read-host';

/** The summed sizes of all guests' volumes on the storage, including kept disks, by host. Offline hosts have none. */
export async function readPromisedBytes(
  api: ProxmoxApi,
  { hosts, guests, vms }: Survey,
  storage: string,
): Promise<Map<string, number>> {
  const promised = new Map(hosts.filter(({ isOnline }) => isOnline).map(({ name }) => [name, 0]));
  const readable = guests.filter(({ node }) => promised.has(node));
  await inBatches(readable, async ({ type, vmid, node }) => {
    const config =
      vms.find((vm) => vm.vmid === vmid)?.config ??
      (await readIfThere(api, `/nodes/${node}/${type}/${vmid}`));
    const volumes = config === undefined ? [] : volumesOf(config).filter((one) => one.storage === storage);
    promised.set(
      node,
      volumes.reduce((sum, { bytes }) => sum + bytes, promised.get(node) ?? 0),
    );
  });
  return promised;
}

/** A shared storage holds the volumes of all hosts. */
export const promisedOn = ({ shared }: Storage, host: string, byHost: ReadonlyMap<string, number>): number =>
  [...byHost].filter(([name]) => shared === 1 || name === host).reduce((sum, [, bytes]) => sum + bytes, 0);

/** A guest may have been deleted or migrated since it was listed. */
async function readIfThere(api: ProxmoxApi, path: string): Promise<VmConfig | undefined> {
  try {
    return await api.get<VmConfig>(`${path}/config`);
  } catch (error) {
    if (error instanceof ProxmoxError) {
      return undefined;
    }
    throw error;
  }
}
