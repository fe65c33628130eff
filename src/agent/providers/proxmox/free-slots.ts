/**
 * The VM IDs and addresses for new machines. Each ID stands for one address, and Proxmox gives an ID to only one caller,
 * so agents that share a range never assign an address twice.
 */
import type { Census } from './census';
import { readTrustedAddresses } from './isolation/protect';
import { isLeftoverRecord } from './leftovers';
import type { ProxmoxApi } from './proxmox-api';
import type { SiteOptions } from './proxmox-options';
import { guestAddressesOf, readServedAddresses } from './used-addresses';
import type { Machine } from './vm-finder';
import { volumesOf } from './volumes';

export interface Slot {
  readonly vmid: number;
  readonly address: string;
  /** The record of leftover volumes that holds this ID. */
  readonly record?: Machine | undefined;
}

/**
 * The IDs with leftover volumes come last. They are used when no other is free, and their volumes stay untouched.
 * @param assigned the service addresses that Quorate has assigned. A cluster without a worker has them in no firewall.
 */
export async function freeSlots(
  api: ProxmoxApi,
  census: Census,
  assigned: readonly string[],
  { range, firstVmId, pool, nameservers }: SiteOptions,
): Promise<Slot[]> {
  const ids = new Set(census.guests.map(({ vmid }) => vmid));
  const used = [...guestAddressesOf(census), ...(await readServedAddresses(api, census))];
  const addresses = new Set([
    ...used.map(({ address }) => address),
    ...assigned,
    ...(await readTrustedAddresses(api, census, pool)),
    ...census.hosts.map(({ ip }) => ip),
    ...nameservers,
  ]);
  // Destroying a record would delete the volumes that are attached to it.
  const records = census.vms
    .filter((vm): vm is Machine => vm.identity !== undefined && vm.isInPool)
    .filter((vm) => isLeftoverRecord(vm) && volumesOf(vm.config).length === 0);
  const slots = range.addresses
    .map((address, n) => ({ address, vmid: firstVmId + n }))
    .filter(({ address }) => !addresses.has(address))
    .map((slot) => ({ ...slot, record: records.find(({ vmid }) => vmid === slot.vmid) }));
  return [
    ...slots.filter(({ vmid }) => !ids.has(vmid)),
    ...slots.filter(({ record }) => record !== undefined),
  ];
}
