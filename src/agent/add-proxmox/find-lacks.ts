/** Checks that a Proxmox cluster is ready for the provider, and names the commands that fix each lack. */
import { takeCensus, type Census } from '../providers/proxmox/census';
import { findRoom } from '../providers/proxmox/choose-host';
import { readHosts, readPrivileges } from '../providers/proxmox/cluster-view';
import { requiredGrants } from '../providers/proxmox/privileges';
import type { ProxmoxApi } from '../providers/proxmox/proxmox-api';
import { forRole, placementOf, type ProxmoxOptions } from '../providers/proxmox/proxmox-options';
import { readAddresses, readRelease } from '../providers/proxmox/read-host';
import { guestAddressesOf } from '../providers/proxmox/used-addresses';
import { GIB } from '../providers/proxmox/vm-config';
import { VmFinder } from '../providers/proxmox/vm-finder';
import { findHostLacks, findUsabilityLacks } from './find-host-lacks';
import { lack, type Lack } from './lack';

/** The machine of an `xs` control plane. */
const SMALLEST = { cpus: 1, memoryBytes: 2 * GIB, diskBytes: 10 * GIB };

export async function findLacks(api: ProxmoxApi, options: ProxmoxOptions): Promise<Lack[]> {
  const { major, minor } = await readRelease(api);
  // Earlier releases have no privilege for downloads short of Sys.Modify.
  if (major < 8 || (major === 8 && minor < 2)) {
    return [lack(`Proxmox VE ${major}.${minor} is too old. Upgrade to 8.2 or later.`)];
  }
  // Proxmox omits what the token may not see, so the other checks would mislead.
  const privileges = await findMissingPrivileges(api, options);
  if (privileges.length > 0) {
    return privileges;
  }
  const census = await takeFullCensus(api, options);
  const setup = [
    ...(await findMissingPool(api, options)),
    ...(await findLacksOfHosts(api, options, '--storage')),
    ...(options.workerStorage === options.storage
      ? []
      : await findLacksOfHosts(api, forRole(options), '--worker-storage')),
    ...(await findUsedServiceAddresses(api, census, options)),
  ];
  const distinct = [...new Map(setup.map((one) => [one.problem, one])).values()];
  return distinct.length > 0 ? distinct : findLackOfRoom(api, census, options);
}

/** The setup belongs to no site. */
export async function takeFullCensus(api: ProxmoxApi, options: ProxmoxOptions): Promise<Census> {
  return takeCensus(api, await new VmFinder({ ...options, site: '' }).survey(api));
}

async function findMissingPrivileges(api: ProxmoxApi, options: ProxmoxOptions): Promise<Lack[]> {
  const [tokenId = ''] = options.token.split('=');
  const [user = ''] = tokenId.split('!');
  const roles = new Set((await api.get<{ roleid: string }[]>('/access/roles')).map(({ roleid }) => roleid));
  const lacks: Lack[] = [];
  for (const { role, path, privileges, isInherited = false } of requiredGrants(options)) {
    const held = await readPrivileges(api, path);
    const missing = privileges.filter((one) => (isInherited ? held[one] !== 1 : held[one] === undefined));
    const define = roles.has(role) ? `modify ${role} --append 1` : `add ${role}`;
    if (missing.length > 0) {
      // Two storages have the same role.
      roles.add(role);
      lacks.push(
        lack(
          `The token lacks ${missing.join(', ')} on ${path}${isInherited ? ' and below' : ''}.`,
          `pveum role ${define} --privs ${privileges.join(',')}`,
          // A token with privilege separation has only what both it and its user have.
          `pveum acl modify ${path} --roles ${role} --users ${user} --tokens '${tokenId}'`,
        ),
      );
    }
  }
  return lacks;
}

async function findMissingPool(api: ProxmoxApi, { pool }: ProxmoxOptions): Promise<Lack[]> {
  const pools = await api.get<{ poolid: string }[]>('/pools');
  return pools.some(({ poolid }) => poolid === pool)
    ? []
    : [lack(`The pool ${pool} does not exist.`, `pveum pool add ${pool}`)];
}

/** An operator may limit a storage or a bridge to some hosts. Each host that has them gets machines, and must work. */
async function findLacksOfHosts(
  api: ProxmoxApi,
  options: ProxmoxOptions,
  storageFlag: string,
): Promise<Lack[]> {
  const hosts = (await readHosts(api)).filter(({ isOnline }) => isOnline);
  const unusable: Lack[][] = [];
  const lacks: Lack[] = [];
  for (const { name } of hosts) {
    const reasons = await findUsabilityLacks(api, name, options, storageFlag);
    if (reasons.length > 0) {
      unusable.push(reasons);
    } else {
      lacks.push(...(await findHostLacks(api, name, options)));
    }
    const taken = (await readAddresses(api, name)).filter((one) => options.range.addresses.includes(one));
    lacks.push(
      ...taken.map((one) => lack(`--addresses contains ${one}, which a host has. Choose unused addresses.`)),
    );
  }
  return [...(unusable.length === hosts.length ? unusable.flat() : []), ...lacks];
}

/** Proxmox knows a VM's address only if cloud-init sets it, as it does for every machine of Quorate. */
async function findUsedServiceAddresses(
  api: ProxmoxApi,
  census: Census,
  options: ProxmoxOptions,
): Promise<Lack[]> {
  if (options.serviceRange.length === 0) {
    return [];
  }
  const users = new Map<string | undefined, string>(
    guestAddressesOf(census).map(({ address, vmid }) => [address, `VM ${vmid}`]),
  );
  for (const { name, ip, isOnline } of census.hosts) {
    [ip, ...(isOnline ? await readAddresses(api, name) : [])].forEach((one) =>
      users.set(one, `the host ${name}`),
    );
  }
  return options.serviceRange.flatMap((one) => {
    const user = users.get(one);
    return user === undefined
      ? []
      : lack(`--service-addresses contains ${one}, which ${user} has. Choose unused addresses.`);
  });
}

/** Settings can still be changed when Quorate's own machines have filled the hosts. */
async function findLackOfRoom(api: ProxmoxApi, census: Census, options: ProxmoxOptions): Promise<Lack[]> {
  if (census.vms.some(({ identity, isInPool }) => identity !== undefined && isInPool)) {
    return [];
  }
  const hosts = await findRoom(
    api,
    census,
    { shape: SMALLEST },
    placementOf({ ...options, site: '' }, true, true),
  );
  const reasons = hosts.map(({ name, obstacle }) => `${name} ${obstacle?.reason ?? ''}`);
  return hosts.some(({ obstacle }) => obstacle === undefined)
    ? []
    : [lack(`No host has room for the smallest control plane: ${reasons.join('; ')}.`)];
}
