/** The cluster's hosts and guests. Each host has its own copy of that list, which stops changing when it loses quorum. */
import { ProviderError } from '../../sdk/infra-provider';
import { inBatches, type ProxmoxApi, type StatusEntry } from './proxmox-api';

export interface Host {
  readonly name: string;
  readonly isOnline: boolean;
  readonly ip: string | undefined;
}

/** A VM or a container. Its status and memory come from statistics that are several seconds old. */
export interface Guest {
  readonly type: string;
  readonly vmid: number;
  readonly node: string;
  readonly pool?: string;
  /** For a running VM, this is QEMU's state, such as `running`, `paused` or `io-error`. */
  readonly status?: string;
  readonly maxmem?: number;
  readonly maxcpu?: number;
  /** The memory in use. With a balloon device, this is the guest's own figure. */
  readonly mem?: number;
  /** What the VM uses of its host's memory, since version 9. */
  readonly memhost?: number;
}

export interface ClusterView {
  readonly hosts: readonly Host[];
  readonly guests: readonly Guest[];
}

/**
 * Moves the operation to a host that has quorum, and returns the hosts as that one sees them.
 * @throws if no configured host has quorum.
 */
export function readHosts(api: ProxmoxApi): Promise<Host[]> {
  return api.onFirstHost(async () => {
    const entries = await api.get<StatusEntry[]>('/cluster/status');
    const local = entries.find((entry) => entry.local === 1)?.name ?? 'localhost';
    if (!(await hasQuorum(api, entries, local))) {
      throw new ProviderError('DEPENDENCY', `the Proxmox host ${local} has no quorum; see \`pvecm status\``);
    }
    return entries
      .filter(({ type }) => type === 'node')
      .map(({ name, online, ip }) => ({ name, isOnline: online === 1, ip }))
      .sort((a, b) => a.name.localeCompare(b.name, 'en'));
  });
}

async function hasQuorum(api: ProxmoxApi, entries: readonly StatusEntry[], local: string): Promise<boolean> {
  const cluster = entries.find(({ type }) => type === 'cluster');
  if (cluster === undefined) {
    // A member that started without Corosync describes itself as a single host.
    return (await api.get<unknown[]>('/cluster/config/nodes')).length === 0;
  }
  // The API's workers go on reporting quorum after Corosync has stopped.
  return cluster.quorate === 1 && (await isServiceRunning(api, local, 'corosync'));
}

export async function isServiceRunning(api: ProxmoxApi, host: string, service: string): Promise<boolean> {
  const { state } = await api.get<{ state: string }>(`/nodes/${host}/services/${service}/state`);
  return state === 'running';
}

export const readGuests = (api: ProxmoxApi): Promise<Guest[]> =>
  api.get('/cluster/resources', { type: 'vm' });

/** Proxmox silently omits the VMs that the token may not audit. */
export async function readView(api: ProxmoxApi): Promise<ClusterView> {
  const hosts = await readHosts(api);
  const guests = await readGuests(api);
  if ((await readPrivileges(api, '/vms'))['VM.Audit'] !== 1) {
    throw new ProviderError('INVALID_CONFIG', 'the API token needs VM.Audit on /vms, with propagation');
  }
  return { hosts, guests };
}

/**
 * Asks each host for its own VMs, and returns why the view may lack one of `ids`. A host can believe in its quorum and
 * still be behind, for example while its Corosync hangs.
 */
export async function findViewDoubt(
  api: ProxmoxApi,
  { hosts, guests }: ClusterView,
  ids: ReadonlySet<number>,
): Promise<string | undefined> {
  if (hosts.length === 1) {
    return undefined;
  }
  const online = hosts.filter(({ isOnline }) => isOnline);
  const answers = await inBatches(online, async ({ name }) => {
    try {
      return [{ name, vms: await api.get<{ vmid: number }[]>(`/nodes/${name}/qemu`) }];
    } catch (error) {
      if (error instanceof ProviderError) {
        return [];
      }
      throw error;
    }
  }).then((all) => all.flat());
  for (const { name, vms } of answers) {
    const unlisted = vms.find(({ vmid }) => ids.has(vmid) && guests.every((guest) => guest.vmid !== vmid));
    if (unlisted !== undefined) {
      return `${name} has VM ${unlisted.vmid}, which the host that answers the API does not list`;
    }
  }
  return answers.length * 2 > online.length
    ? undefined
    : `only ${answers.length} of ${online.length} online hosts confirm the list of VMs`;
}

/** The value of each privilege is 1 if the paths below inherit it. */
export async function readPrivileges(
  api: ProxmoxApi,
  path: string,
): Promise<Partial<Record<string, number>>> {
  const paths = await api.get<Partial<Record<string, Record<string, number>>>>('/access/permissions', {
    path,
  });
  return paths[path] ?? {};
}
