/** Finds what an operator should know or change, although machines can be created. */
import type { Census } from '../providers/proxmox/census';
import type { ProxmoxApi } from '../providers/proxmox/proxmox-api';
import type { ProxmoxOptions } from '../providers/proxmox/proxmox-options';
import { readRelease } from '../providers/proxmox/read-host';
import { guestAddressesOf, readServedAddresses } from '../providers/proxmox/used-addresses';
import { getsAgentChannel, identityOf } from '../providers/proxmox/vm-config';
import { takeFullCensus } from './find-lacks';

export async function findWarnings(api: ProxmoxApi, options: ProxmoxOptions): Promise<string[]> {
  const census = await takeFullCensus(api, options);
  const online = census.hosts.filter(({ isOnline }) => isOnline).map(({ name }) => name);
  return [...(await findOldReleases(api, online)), ...(await findSkippedAddresses(api, census, options))];
}

/** These do not fail the setup, because a range can only grow at its end, whatever lies there. */
async function findSkippedAddresses(api: ProxmoxApi, census: Census, { range }: ProxmoxOptions): Promise<string[]> {
  const foreign = new Map([...census.configs].filter(([, config]) => identityOf(config) === undefined));
  const users = new Map<string, string>();
  for (const { address, vmid } of await readServedAddresses(api, census)) {
    users.set(address, `the cluster of VM ${vmid} holds as a service address`);
  }
  for (const { address, vmid } of guestAddressesOf({ ...census, configs: foreign })) {
    users.set(address, `VM ${vmid} has`);
  }
  return [...users]
    .filter(([address]) => range.addresses.includes(address))
    .map(([address, user]) => `--addresses contains ${address}, which ${user}. No new machine gets it.`);
}

async function findOldReleases(api: ProxmoxApi, hosts: readonly string[]): Promise<string[]> {
  const warnings: string[] = [];
  for (const host of hosts) {
    if (!getsAgentChannel(await readRelease(api, host))) {
      warnings.push(
        `${host} runs a release before 8.4, so its machines cannot use the extension qemu-guest-agent. Upgrade it first if tenants need that.`,
      );
    }
  }
  return warnings;
}
