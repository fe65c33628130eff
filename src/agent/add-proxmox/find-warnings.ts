/** Finds what an operator should know or change, although machines can be created. */
import { readHosts } from '../providers/proxmox/cluster-view';
import type { ProxmoxApi } from '../providers/proxmox/proxmox-api';
import { readRelease } from '../providers/proxmox/read-host';
import { getsAgentChannel } from '../providers/proxmox/vm-config';

export async function findWarnings(api: ProxmoxApi): Promise<string[]> {
  const online = (await readHosts(api)).filter(({ isOnline }) => isOnline).map(({ name }) => name);
  return findOldReleases(api, online);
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
