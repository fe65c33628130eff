/** The addresses that guests and clusters have, as far as Proxmox knows them. */
import type { Census } from './census';
import { SERVICE_SET } from './isolation/firewall-rules';
import { readSetIfThere } from './isolation/protect';
import { inBatches, type ProxmoxApi } from './proxmox-api';
import { identityOf, propertyOf } from './vm-config';

/** A VM has its static addresses in its cloud-init settings, and a container in its network devices. */
const HAS_ADDRESS = /^(ipconfig|net)\d+$/;

export interface GuestAddress {
  readonly address: string;
  readonly vmid: number;
}

export const guestAddressesOf = ({ configs }: Census): GuestAddress[] =>
  [...configs].flatMap(([vmid, config]) =>
    Object.entries(config).flatMap(([key, value]) => {
      const address = HAS_ADDRESS.test(key) ? propertyOf(String(value), 'ip')?.split('/')[0] : undefined;
      return address === undefined ? [] : { address, vmid };
    }),
  );

/** The service addresses in the firewalls of all providers' workers. A VM whose config is unknown may be one. */
export async function readServedAddresses(
  api: ProxmoxApi,
  { guests, configs }: Census,
): Promise<GuestAddress[]> {
  const workers = guests.filter(({ type, vmid }) => {
    const config = configs.get(vmid);
    if (config === undefined) {
      return type === 'qemu';
    }
    const identity = identityOf(config);
    return identity?.isControlPlane === false && identity.keptUntil === undefined;
  });
  const sets = await inBatches(workers, async ({ vmid, node }) =>
    (await readSetIfThere(api, { vmid, host: node }, SERVICE_SET)).map((address) => ({ address, vmid })),
  );
  return sets.flat();
}
