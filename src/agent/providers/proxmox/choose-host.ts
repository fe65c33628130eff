/** Places machines. Hosts are the failure domains. */
import { ProviderError, type MachineShape, type WorkRequest } from '../../sdk/infra-provider';
import { leastUsedDomain } from '../../sdk/least-used-domain';
import { inBatches, ProxmoxError, type ProxmoxApi } from './proxmox-api';
import type { SiteOptions } from './proxmox-options';
import { findStorage, readBridges, readStorages } from './read-host';
import { GIB, MIB } from './vm-config';
import type { Machine, Survey } from './vm-finder';

/** The remaining memory is for the host and QEMU overhead. */
const SHARE_FOR_GUESTS = 0.9;

interface HostSize {
  readonly node: string;
  readonly status?: string;
  readonly maxcpu?: number;
  readonly maxmem?: number;
}

interface Obstacle {
  readonly isCapacity: boolean;
  readonly reason: string;
}

const gib = (bytes: number): string => `${(Math.max(0, bytes) / GIB).toFixed(1)} GiB`;

/** Of the hosts with room, returns the one with the fewest machines of the request's cluster and role. */
export async function chooseHost(
  api: ProxmoxApi,
  survey: Survey,
  request: WorkRequest,
  options: SiteOptions,
): Promise<string> {
  const sizes = await api.get<HostSize[]>('/cluster/resources', { type: 'node' });
  const hosts = await inBatches(survey.hosts, async ({ name, isOnline }) => {
    const size = sizes.find(({ node, status }) => node === name && status === 'online');
    const obstacle =
      isOnline && size !== undefined
        ? (computeObstacle(size, survey, request.shape) ?? (await setupObstacle(api, name, request, options)))
        : { isCapacity: false, reason: 'is offline' };
    return { name, obstacle };
  });
  const peers = survey.vms.filter(
    ({ identity }) =>
      identity !== undefined &&
      identity.keptUntil === undefined &&
      identity.clusterId === request.clusterId &&
      identity.isControlPlane === (request.controlPlane === true),
  );
  const chosen = leastUsedDomain(
    hosts.filter(({ obstacle }) => obstacle === undefined).map(({ name }) => name),
    request,
    peers.map(({ host }) => host),
  );
  if (chosen === undefined) {
    const reasons = hosts.map(({ name, obstacle }) => `${name} ${obstacle?.reason ?? ''}`);
    const isFull = hosts.some(({ obstacle }) => obstacle?.isCapacity === true);
    const message = `no host can run the machine: ${reasons.join('; ')}`;
    throw new ProviderError(isFull ? 'CAPACITY_DEPLETED' : 'DEPENDENCY', message);
  }
  return chosen;
}

/** Counts the memory of running guests and of all machines, used or not, because overcommit kills machines later. */
function computeObstacle(host: HostSize, survey: Survey, shape: MachineShape): Obstacle | undefined {
  const { node, maxcpu = 0, maxmem = 0 } = host;
  if (shape.cpus > maxcpu) {
    return { isCapacity: true, reason: `has ${maxcpu} of ${shape.cpus} CPUs` };
  }
  const allocated = survey.guests
    .filter((guest) => guest.node === node)
    .map(({ vmid, status, maxmem: bytes = 0 }) => {
      const vm = survey.vms.find((one) => one.vmid === vmid);
      if (vm?.identity !== undefined && vm.identity.keptUntil === undefined) {
        return Number(vm.config.memory) * MIB || bytes;
      }
      return status === 'running' ? bytes : 0;
    });
  const free = allocated.reduce((left, bytes) => left - bytes, maxmem * SHARE_FOR_GUESTS);
  return shape.memoryBytes > free
    ? { isCapacity: true, reason: `has ${gib(free)} of ${gib(shape.memoryBytes)} of memory` }
    : undefined;
}

async function setupObstacle(
  api: ProxmoxApi,
  host: string,
  { shape }: WorkRequest,
  { storage, isoStorage, bridge }: SiteOptions,
): Promise<Obstacle | undefined> {
  try {
    const storages = await readStorages(api, host);
    const disks = findStorage(storages, storage, 'images');
    if (disks === undefined || findStorage(storages, isoStorage, 'iso') === undefined) {
      return { isCapacity: false, reason: `has no usable storage ${disks ? isoStorage : storage}` };
    }
    if (!(await readBridges(api, host)).includes(bridge)) {
      return { isCapacity: false, reason: `has no usable bridge ${bridge}` };
    }
    const { avail = 0 } = disks;
    return shape.diskBytes > avail
      ? { isCapacity: true, reason: `has ${gib(avail)} of ${gib(shape.diskBytes)} on ${storage}` }
      : undefined;
  } catch (error) {
    if (error instanceof ProxmoxError) {
      return { isCapacity: false, reason: `cannot be read (${error.message})` };
    }
    throw error;
  }
}

/** Warns about each control plane that has a majority of its members on one of several hosts. */
export function quorumWarnings(machines: readonly Machine[], hostCount: number): string[] {
  const members = machines.filter(({ identity }) => identity.isControlPlane);
  const clusters = new Set(hostCount > 1 ? members.map(({ identity }) => identity.clusterId) : []);
  return [...clusters].flatMap((clusterId) => {
    const all = members.filter(({ identity }) => identity.clusterId === clusterId);
    const together = all
      .map(({ host }) => all.filter((other) => other.host === host))
      .find(({ length }) => length > 1 && length > all.length / 2);
    const ids = together?.map(({ vmid }) => vmid).join(', ');
    return together?.[0] === undefined
      ? []
      : `the host ${together[0].host} holds the etcd quorum of cluster ${clusterId} (VMs ${ids ?? ''}); spread them over three hosts`;
  });
}
