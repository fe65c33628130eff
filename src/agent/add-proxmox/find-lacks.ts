/** Checks that a Proxmox cluster is ready for the provider, and names the commands that fix each lack. */
import { requiredGrants } from '../providers/proxmox/privileges';
import type { ProxmoxApi } from '../providers/proxmox/proxmox-api';
import type { ProxmoxOptions } from '../providers/proxmox/proxmox-options';
import { findStorage, readAddresses, readBridges, readStorages } from '../providers/proxmox/read-host';
import { readHosts, readPrivileges } from '../providers/proxmox/vm-finder';

export interface Lack {
  readonly problem: string;
  /** To run on a Proxmox host. */
  readonly commands: readonly string[];
}

export async function findLacks(api: ProxmoxApi, options: ProxmoxOptions): Promise<Lack[]> {
  const { release } = await api.get<{ release: string }>('/version');
  const [major = 0, minor = 0] = release.split('.').map(Number);
  // Earlier releases have no privilege for downloads short of Sys.Modify.
  if (major < 8 || (major === 8 && minor < 2)) {
    return [{ problem: `Proxmox VE ${release} is too old. Upgrade to 8.2 or later.`, commands: [] }];
  }
  const privileges = await findMissingPrivileges(api, options);
  // Proxmox omits what the token may not see, so the other checks would mislead.
  return privileges.length > 0
    ? privileges
    : [...(await findMissingPool(api, options)), ...(await findHostLacks(api, options))];
}

async function findMissingPrivileges(api: ProxmoxApi, options: ProxmoxOptions): Promise<Lack[]> {
  const [tokenId = ''] = options.token.split('=');
  const [user = ''] = tokenId.split('!');
  const lacks: Lack[] = [];
  for (const { role, path, privileges, isInherited = false } of requiredGrants(options)) {
    const held = await readPrivileges(api, path);
    const missing = privileges.filter((one) => (isInherited ? held[one] !== 1 : held[one] === undefined));
    if (missing.length > 0) {
      lacks.push({
        problem: `The token lacks ${missing.join(', ')} on ${path}${isInherited ? ' and below' : ''}.`,
        commands: [
          `pveum role add ${role} --privs ${privileges.join(',')}`,
          // A token with privilege separation has only what both it and its user have.
          `pveum acl modify ${path} --roles ${role} --users ${user} --tokens '${tokenId}'`,
        ],
      });
    }
  }
  return lacks;
}

async function findMissingPool(api: ProxmoxApi, { pool }: ProxmoxOptions): Promise<Lack[]> {
  const pools = await api.get<{ poolid: string }[]>('/pools');
  return pools.some(({ poolid }) => poolid === pool)
    ? []
    : [{ problem: `The pool ${pool} does not exist.`, commands: [`pveum pool add ${pool}`] }];
}

/** One usable host is enough, because an operator may limit a storage to some hosts. */
async function findHostLacks(api: ProxmoxApi, options: ProxmoxOptions): Promise<Lack[]> {
  const hosts = (await readHosts(api)).filter(({ isOnline }) => isOnline);
  const lacksByHost: Lack[][] = [];
  const taken: string[] = [];
  for (const { name } of hosts) {
    lacksByHost.push(await findLacksOf(api, name, options));
    taken.push(...(await readAddresses(api, name)).filter((one) => options.range.addresses.includes(one)));
  }
  const unusable = lacksByHost.every(({ length }) => length > 0) ? lacksByHost.flat() : [];
  const conflicts = taken.map((address) => ({
    problem: `--addresses contains ${address}, which a host has. Choose unused addresses.`,
    commands: [],
  }));
  return [...new Map(unusable.map((lack) => [lack.problem, lack])).values(), ...conflicts];
}

async function findLacksOf(
  api: ProxmoxApi,
  host: string,
  { storage, isoStorage, bridge }: ProxmoxOptions,
): Promise<Lack[]> {
  const storages = await readStorages(api, host);
  const bridges = await readBridges(api, host);
  const lacks: Lack[] = [];
  if (findStorage(storages, storage, 'images') === undefined) {
    const problem = `${storage} is not an active storage for disk images. Name one with --storage.`;
    lacks.push({ problem, commands: ['pvesm status --content images'] });
  }
  if (findStorage(storages, isoStorage, 'iso') === undefined) {
    lacks.push({
      problem: `${isoStorage} is not an active storage for ISO images.`,
      commands: [`pvesm add dir ${isoStorage} --path /var/lib/${isoStorage} --content iso`],
    });
  }
  if (!bridges.includes(bridge)) {
    const problem = `${host} has no bridge ${bridge}. Name one with --bridge: ${bridges.join(', ') || 'it has none'}.`;
    lacks.push({ problem, commands: [] });
  }
  return lacks;
}
