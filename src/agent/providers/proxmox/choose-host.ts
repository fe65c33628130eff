/** Places machines. Hosts are the failure domains. */
import { ProviderError, totalDiskBytes, type MachineShape, type WorkRequest } from '../../sdk/infra-provider';
import { leastUsedDomain } from '../../sdk/least-used-domain';
import { memoryForGuests } from '../memory-reserve';
import type { Census } from './census';
import { promisedOn } from './promised-disks';
import { inBatches, ProxmoxError, type ProxmoxApi } from './proxmox-api';
import type { PlacementOptions } from './proxmox-options';
import { findStorage, readBridges, readStorages, type Storage } from './read-host';
import { GIB, identityOf, MIB } from './vm-config';

export interface HostSize {
  readonly node: string;
  readonly status?: string;
  readonly maxcpu?: number;
  readonly maxmem?: number;
  /** The memory in use, including that of its guests. */
  readonly mem?: number;
}

type Demand = Pick<WorkRequest, 'shape' | 'isRepair'>;

interface Obstacle {
  readonly isCapacity: boolean;
  readonly reason: string;
}

const CLOSED: Obstacle = { isCapacity: false, reason: 'is closed' };

const gib = (bytes: number): string => `${(Math.max(0, bytes) / GIB).toFixed(1)} GiB`;

export const readHostSizes = (api: ProxmoxApi): Promise<HostSize[]> =>
  api.get('/cluster/resources', { type: 'node' });

/** Of the hosts with room, returns the one with the fewest machines of the request's cluster and role. */
export async function chooseHost(
  api: ProxmoxApi,
  census: Census,
  request: WorkRequest,
  options: PlacementOptions,
): Promise<string> {
  const hosts = (await findRoom(api, census, request, options)).map((host) =>
    request.closedFailureDomains?.includes(host.name) === true ? { ...host, obstacle: CLOSED } : host,
  );
  const peers = census.vms.filter(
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

/** Returns each host with the reason why it cannot take the machine, if there is one. */
export async function findRoom(
  api: ProxmoxApi,
  census: Census,
  request: Demand,
  options: PlacementOptions,
): Promise<{ name: string; obstacle: Obstacle | undefined }[]> {
  const sizes = await readHostSizes(api);
  return inBatches(census.hosts, async ({ name, isOnline }) => {
    const size = sizes.find(({ node, status }) => node === name && status === 'online');
    const obstacle =
      isOnline && size !== undefined
        ? (computeObstacle(size, census, request.shape, options) ??
          (await setupObstacle(api, name, census, request, options)))
        : { isCapacity: false, reason: 'is offline' };
    return { name, obstacle };
  });
}

/** Whether other guests have taken the room that the host had for the machine. The census must lack the machine's VM. */
export async function isOverbooked(
  api: ProxmoxApi,
  host: string,
  census: Census,
  request: WorkRequest,
  options: PlacementOptions,
): Promise<boolean> {
  const size = (await readHostSizes(api)).find(({ node, status }) => node === host && status === 'online');
  const disks = findStorage(await readStorages(api, host), options.storage, 'images');
  const obstacle =
    (size && computeObstacle(size, census, request.shape, options)) ??
    (disks && overcommitObstacle(host, disks, census, request, options));
  return obstacle !== undefined;
}

/** Counts the memory of running guests and of all providers' machines, used or not, because overcommit kills machines later. */
export function measureMemory(
  { node, maxmem = 0 }: HostSize,
  census: Census,
  { memoryReserve }: PlacementOptions,
): { promised: number; free: number } {
  const promised = census.guests
    .filter((guest) => guest.node === node)
    .map(({ vmid, status, maxmem: bytes = 0 }) => {
      const config = census.configs.get(vmid);
      const identity = config && identityOf(config);
      if (identity !== undefined && identity.keptUntil === undefined) {
        return Number(config?.memory) * MIB || bytes;
      }
      return status === 'stopped' || status === 'unknown' ? 0 : bytes;
    })
    .reduce((sum, bytes) => sum + bytes, 0);
  return { promised, free: memoryForGuests(maxmem, memoryReserve, node) - promised };
}

function computeObstacle(
  host: HostSize,
  census: Census,
  shape: MachineShape,
  options: PlacementOptions,
): Obstacle | undefined {
  const { maxcpu = 0 } = host;
  if (shape.cpus > maxcpu) {
    return { isCapacity: true, reason: `has ${maxcpu} of ${shape.cpus} CPUs` };
  }
  const { free } = measureMemory(host, census, options);
  return shape.memoryBytes > free
    ? { isCapacity: true, reason: `has ${gib(free)} of ${gib(shape.memoryBytes)} of memory` }
    : undefined;
}

/** Returns the host's storage for disks, or the reason why the host can take no machine. */
export async function readDiskStorage(
  api: ProxmoxApi,
  host: string,
  { storage, isoStorage, bridge }: PlacementOptions,
): Promise<Storage | string> {
  try {
    const storages = await readStorages(api, host);
    const disks = findStorage(storages, storage, 'images');
    if (disks === undefined || findStorage(storages, isoStorage, 'iso') === undefined) {
      return `has no usable storage ${disks ? isoStorage : storage}`;
    }
    const hasBridge = (await readBridges(api, host)).some(({ iface }) => iface === bridge);
    return hasBridge ? disks : `has no usable bridge ${bridge}`;
  } catch (error) {
    if (error instanceof ProxmoxError) {
      return `cannot be read (${error.message})`;
    }
    throw error;
  }
}

async function setupObstacle(
  api: ProxmoxApi,
  host: string,
  census: Census,
  request: Demand,
  options: PlacementOptions,
): Promise<Obstacle | undefined> {
  const { shape } = request;
  const disks = await readDiskStorage(api, host, options);
  if (typeof disks === 'string') {
    return { isCapacity: false, reason: disks };
  }
  const { avail = 0 } = disks;
  if (totalDiskBytes(shape) > avail) {
    return {
      isCapacity: true,
      reason: `has ${gib(avail)} of ${gib(totalDiskBytes(shape))} on ${disks.storage}`,
    };
  }
  return overcommitObstacle(host, disks, census, request, options);
}

/** A repair only needs the free space. */
function overcommitObstacle(
  host: string,
  disks: Storage,
  census: Census,
  { shape, isRepair = false }: Demand,
  { diskOvercommit: ratio }: PlacementOptions,
): Obstacle | undefined {
  const { storage, total = 0 } = disks;
  const promised = promisedOn(disks, host, census);
  const reason = `has promised ${gib(promised)} of the ${gib(total)} on ${storage}, and ${gib(totalDiskBytes(shape))} more would exceed PROXMOX_DISK_OVERCOMMIT=${ratio}`;
  return !isRepair && promised + totalDiskBytes(shape) > total * ratio
    ? { isCapacity: true, reason }
    : undefined;
}
