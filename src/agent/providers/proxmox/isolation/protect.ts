/** Keeps the machines' firewalls up to date. */
import { isIPv4 } from 'node:net';
import { ProviderError } from '../../../sdk/infra-provider';
import type { Host } from '../cluster-view';
import type { EgressPlan, SiteEgress } from './egress-rules';
import { CLUSTER_SET, firewallRules, HOSTS_SET, OWN_SET, SERVICE_SET } from './firewall-rules';
import { OwnedVm, pathOf, type VmPlace } from '../owned-vm';
import { inBatches, ProxmoxError, type ProxmoxApi } from '../proxmox-api';
import { hostOf } from '../proxmox-connection';
import { mayServe, type ProxmoxOptions } from '../proxmox-options';
import { readAddresses } from '../read-host';
import { readEnabledRules, readSetNames, syncFirewall, type SetEntry, type WantedSet } from './sync-firewall';
import { addressOf, propertyOf } from '../vm-config';
import type { Machine, Survey, VmFinder } from '../vm-finder';

/** The gateway is included because it is often a host, under an address that the API does not list. */
async function readHostsSet(
  api: ProxmoxApi,
  hosts: readonly Host[],
  { gateway, urls }: ProxmoxOptions,
): Promise<WantedSet> {
  const online = hosts.filter(({ isOnline }) => isOnline);
  const listed = await inBatches(online, ({ name }) => readAddresses(api, name));
  const all = [gateway, ...urls.map(hostOf), ...hosts.map(({ ip = '' }) => ip), ...listed.flat()];
  return {
    name: HOSTS_SET,
    addresses: all.filter((one) => isIPv4(one)),
    isPartial: online.length < hosts.length,
  };
}

export interface Fleet {
  readonly survey: Survey;
  /** The site's machines, without kept disks. */
  readonly machines: readonly Machine[];
  readonly hostsSet: WantedSet;
  readonly egress: EgressPlan;
}

export async function readFleet(
  api: ProxmoxApi,
  finder: VmFinder,
  survey: Survey,
  options: ProxmoxOptions,
  egress: SiteEgress,
): Promise<Fleet> {
  const hostsSet = await readHostsSet(api, survey.hosts, options);
  return { survey, machines: finder.liveMachinesOf(survey), hostsSet, egress: await egress.plan() };
}

/** Whether a cluster may have the service address. No range is asked, so changing the ranges revokes nothing. */
export const isUsable = ({ hostsSet, survey }: Fleet, options: ProxmoxOptions, address: string): boolean =>
  mayServe(options, address) &&
  !hostsSet.addresses.includes(address) &&
  survey.vms.every(({ config }) => addressOf(config) !== address);

/** The set's entries, without its exceptions. */
export async function readSet(vm: OwnedVm, name: string): Promise<string[]> {
  const entries = await vm.get<SetEntry[]>(`/firewall/ipset/${name}`);
  return entries.flatMap(({ cidr, nomatch }) => (nomatch === 1 ? [] : cidr));
}

/** A new VM's firewall is switched on once its sets and rules are written. */
export async function isFirewallOn(api: ProxmoxApi, machine: Machine): Promise<boolean> {
  return (await api.get<{ enable?: number }>(`${pathOf(machine)}/firewall/options`)).enable === 1;
}

/**
 * @param assigned the machine's service addresses. Without it, the machine keeps those that it has.
 * @throws unless the machine's firewall is as wanted afterwards.
 */
export async function protect(
  api: ProxmoxApi,
  machine: Machine,
  fleet: Fleet,
  options: ProxmoxOptions,
  assigned?: readonly string[],
): Promise<void> {
  const { survey, machines, hostsSet } = fleet;
  const { config, identity, vmid } = machine;
  const address = addressOf(config);
  const unfiltered = Object.entries(config).find(
    ([key]) => /^net\d+$/.test(key) && (key !== 'net0' || propertyOf(config.net0, 'firewall') !== '1'),
  );
  if (!machine.isInPool) {
    throw new ProviderError('DEPENDENCY', `VM ${vmid} is not in the pool ${options.pool}`);
  }
  if (address === undefined || !isIPv4(address) || unfiltered !== undefined) {
    const message = `VM ${vmid} must have only the network device net0, with its firewall on and its static address`;
    throw new ProviderError('DEPENDENCY', message);
  }
  const members = machines
    .filter((other) => other.identity.clusterId === identity.clusterId)
    .flatMap((other) => addressOf(other.config) ?? [])
    .filter((one) => isIPv4(one));
  const vm = new OwnedVm(api, machine, identity);
  const existing = await readSetNames(vm);
  const { serviceSet, served } = await planServiceSet(vm, existing, options, assigned);
  const sets = [
    {
      name: OWN_SET,
      addresses: [address],
      isPartial: false,
      afterRules: served.filter((one) => isUsable(fleet, options, one)),
    },
    // A member on an offline host may still be running.
    { name: CLUSTER_SET, addresses: members, isPartial: survey.unread.length > 0 },
    hostsSet,
    ...serviceSet,
  ];
  const rules = firewallRules(address, { ...identity, hasServiceSet: serviceSet.length > 0 }, options);
  const egress = await fleet.egress.rulesFor(() => readEnabledRules(vm));
  await syncFirewall(vm, existing, sets, [...rules, ...egress]);
}

/**
 * With a range, every worker has the set and its rules, so an assignment changes only entries. Only an assignment writes
 * them: an agent that repeated what it had read could undo another's release.
 */
async function planServiceSet(
  vm: OwnedVm,
  existing: readonly string[],
  options: ProxmoxOptions,
  assigned: readonly string[] | undefined,
): Promise<{ serviceSet: WantedSet[]; served: readonly string[] }> {
  const exists = existing.includes(SERVICE_SET);
  if (!exists && (vm.identity.isControlPlane || options.serviceRange.length === 0)) {
    return { serviceSet: [], served: [] };
  }
  const served = assigned ?? (exists ? await readSet(vm, SERVICE_SET) : []);
  return {
    serviceSet: [{ name: SERVICE_SET, addresses: assigned ?? [], isPartial: assigned === undefined }],
    served,
  };
}

/**
 * The addresses that some cluster still trusts. A new machine must not get one, even if its former VM is gone. The sets
 * are in the cluster's file system, so those of VMs on offline hosts can be read too.
 */
export async function readTrustedAddresses(
  api: ProxmoxApi,
  { guests, vms }: Survey,
  pool: string,
): Promise<Set<string>> {
  const trusting = guests.filter(({ type, vmid, pool: its }) => {
    const identity = vms.find((vm) => vm.vmid === vmid)?.identity;
    return identity === undefined ? type === 'qemu' && its === pool : identity.keptUntil === undefined;
  });
  const sets = await inBatches(trusting, ({ vmid, node }) =>
    readSetIfThere(api, { vmid, host: node }, CLUSTER_SET),
  );
  return new Set(sets.flat());
}

export async function readSetIfThere(api: ProxmoxApi, place: VmPlace, name: string): Promise<string[]> {
  try {
    return (await api.get<SetEntry[]>(`${pathOf(place)}/firewall/ipset/${name}`)).map(({ cidr }) => cidr);
  } catch (error) {
    if (error instanceof ProxmoxError && error.message.includes('no such IPSet')) {
      return [];
    }
    throw error;
  }
}
