/** Finds what an operator should know or change, although machines can be created. */
import { memoryForGuests, printMemoryReserve } from '../providers/memory-reserve';
import type { Census } from '../providers/proxmox/census';
import { readHostSizes } from '../providers/proxmox/choose-host';
import { findOldGuards, guardInstallCommand } from '../providers/proxmox/isolation/guard';
import type { ProxmoxApi } from '../providers/proxmox/proxmox-api';
import type { ProxmoxOptions } from '../providers/proxmox/proxmox-options';
import { readRelease } from '../providers/proxmox/read-host';
import { guestAddressesOf, readServedAddresses } from '../providers/proxmox/used-addresses';
import { getsAgentChannel, GIB, identityOf } from '../providers/proxmox/vm-config';
import { takeFullCensus } from './find-lacks';

/** A proposed reserve has this much more than the host uses now. */
const MARGIN_GIB = 2;

export async function findWarnings(api: ProxmoxApi, options: ProxmoxOptions): Promise<string[]> {
  const census = await takeFullCensus(api, options);
  const online = census.hosts.filter(({ isOnline }) => isOnline).map(({ name }) => name);
  const oldGuards = (await findOldGuards(api, census.hosts)).map(
    ({ name, ip = name }) =>
      `The guard on ${name} lets ICMP errors pass between clusters and leaves a migrated machine open for some seconds. Install it again, in this checkout:\n  ${guardInstallCommand(ip)}`,
  );
  return [
    ...oldGuards,
    ...(await findOldReleases(api, online)),
    ...(await findSkippedAddresses(api, census, options)),
    ...findSharedStorage(options),
    ...(await proposeReserve(api, census, options)),
  ];
}

function findSharedStorage({ storage, workerStorage, workerLimits }: ProxmoxOptions): string[] {
  const { diskRate = 0, diskIops = 0 } = workerLimits;
  return storage === workerStorage && diskRate === 0 && diskIops === 0
    ? [
        `Workers share ${storage} with the control planes and have no disk limit, so one tenant can slow every etcd. Name another storage with --worker-storage, or set --worker-disk-rate and --worker-disk-iops.`,
      ]
    : [];
}

/** Proposes a larger reserve for each host that uses more than its present one without its guests. */
async function proposeReserve(
  api: ProxmoxApi,
  { guests, hosts }: Census,
  { memoryReserve }: ProxmoxOptions,
): Promise<string[]> {
  const short = (await readHostSizes(api)).flatMap(({ node, mem = 0, maxmem = 0 }) => {
    const ofGuests = guests
      .filter((guest) => guest.node === node)
      .reduce((sum, guest) => sum + Math.max(guest.mem ?? 0, guest.memhost ?? 0), 0);
    const reserved = maxmem - memoryForGuests(maxmem, memoryReserve, node);
    return mem - ofGuests > reserved ? { host: node, usedGib: Math.ceil((mem - ofGuests) / GIB) } : [];
  });
  const proposal = printMemoryReserve([
    ...memoryReserve.filter((entry) => short.every(({ host }) => host !== entry.host)),
    ...short.map(({ host, usedGib }) => ({ host, amount: usedGib + MARGIN_GIB, unit: 'GiB' as const })),
  ]);
  const uses = short.map(({ host, usedGib }) => `${host} uses ${usedGib} GiB`).join(', ');
  const unknown = memoryReserve.flatMap(({ host }) =>
    host === undefined || hosts.some(({ name }) => name === host) ? [] : host,
  );
  return [
    ...unknown.map((host) => `--memory-reserve names ${host}, which is no host of this cluster.`),
    ...(short.length === 0
      ? []
      : [
          `Without guests, ${uses}, which is more than the memory reserve. Machines could be killed once they use their memory. Run this again with: --memory-reserve ${proposal}`,
        ]),
  ];
}

/** These do not fail the setup, because a range can only grow at its end, whatever lies there. */
async function findSkippedAddresses(
  api: ProxmoxApi,
  census: Census,
  { range }: ProxmoxOptions,
): Promise<string[]> {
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
