/**
 * A machine's VM configuration. Its UUID is its request's ID, and its other SMBIOS fields name its owner. They are written
 * with the VM in one call, so a partly created machine is found again without stored state.
 */
import { createHash } from 'node:crypto';
import { DATA_DISK_SERIAL, type WorkRequest } from '../../sdk/infra-provider';
import type { Parameters } from './proxmox-api';
import type { SiteOptions } from './proxmox-options';
import type { Release } from './read-host';

export const MIB = 2 ** 20;
export const GIB = 2 ** 30;
export const EMPTY_DRIVE = 'none,media=cdrom';
const OWNER = 'quorate:';
const KEPT = 'kept-until:';
/** As the value of `keptUntil`, this marks a VM that only names leftover volumes. It never expires. */
export const UNTIL_REMOVED = 'removed';

export interface VmConfig {
  readonly digest: string;
  readonly lock?: string;
  readonly description?: string;
  readonly scsi0?: string;
  /** The data disk. It is no SCSI disk, because Talos would not read its serial. */
  readonly virtio0?: string;
  readonly smbios1?: string;
  readonly memory?: string | number;
  readonly cpuunits?: number;
  readonly ipconfig0?: string;
  readonly net0?: string;
  /** The drive for the Talos image. */
  readonly ide0?: string;
  /** The drive for the join ISO, and then for Proxmox's cloud-init image. */
  readonly ide2?: string;
}

export interface VmIdentity {
  readonly uuid: string;
  readonly site: string;
  readonly clusterId: string;
  readonly isControlPlane: boolean;
  /** The machine was removed, and the VM only holds its disk until this time. */
  readonly keptUntil?: string;
}

/** Reads one value of a list such as `uuid=…,base64=1`. */
export function propertyOf(list: string | undefined, key: string): string | undefined {
  return list
    ?.split(',')
    .find((entry) => entry.startsWith(`${key}=`))
    ?.slice(key.length + 1);
}

export const uuidOf = ({ smbios1 }: VmConfig): string | undefined =>
  propertyOf(smbios1, 'uuid')?.toLowerCase();

export const addressOf = ({ ipconfig0 }: VmConfig): string | undefined =>
  propertyOf(ipconfig0, 'ip')?.split('/')[0];

/** Undefined for a VM that Quorate did not create. That includes a clone, which has a new UUID but the old serial. */
export function identityOf(config: VmConfig): VmIdentity | undefined {
  const field = (key: string): string =>
    Buffer.from(propertyOf(config.smbios1, key) ?? '', 'base64').toString();
  const uuid = uuidOf(config);
  const family = field('family');
  const version = field('version');
  if (uuid !== field('serial') || !family.startsWith(OWNER)) {
    return undefined;
  }
  return {
    uuid,
    site: family.slice(OWNER.length),
    clusterId: field('sku'),
    isControlPlane: version === 'control-plane',
    ...(version.startsWith(KEPT) && { keptUntil: version.slice(KEPT.length) }),
  };
}

export function smbiosOf({ uuid, site, clusterId, isControlPlane, keptUntil }: VmIdentity): string {
  const role = isControlPlane ? 'control-plane' : 'worker';
  const fields = {
    serial: uuid,
    family: `${OWNER}${site}`,
    sku: clusterId,
    version: keptUntil === undefined ? role : `${KEPT}${keptUntil}`,
  };
  const encoded = Object.entries(fields).map(
    ([key, value]) => `${key}=${Buffer.from(value).toString('base64')}`,
  );
  return [`uuid=${uuid}`, 'base64=1', ...encoded].join(',');
}

/** A locally administered unicast address. */
export function macOf(uuid: string): string {
  const bytes = createHash('sha256').update(uuid).digest('hex').slice(0, 10).toUpperCase();
  return `02${bytes.replace(/../g, ':$&')}`;
}

/** QEMU allows 20 characters. Each VM has its own, because a disk keeps its serial when it is reassigned to another VM. */
export const systemSerialOf = (uuid: string): string => `quorate-${uuid.slice(-12)}`;

/**
 * Talos does not finish booting while the extension qemu-guest-agent lacks its channel. Before qemu-server 8.3.4, a host
 * asks only the agent to shut down a VM that has the channel, and so kills a guest without the extension after a timeout.
 */
export const getsAgentChannel = ({ major, minor }: Release): boolean => major > 8 || minor >= 4;

/** The VM starts with empty drives, so that it cannot boot Talos before it has its firewall. */
export function newVmConfig(
  request: WorkRequest,
  address: string,
  release: Release,
  options: SiteOptions,
): Parameters & Omit<VmConfig, 'digest'> {
  const { id: uuid, name, shape, clusterId = uuid, controlPlane = false } = request;
  const { site, pool, storage, bridge, vlan, range, gateway, nameservers } = options;
  const serial = systemSerialOf(uuid);
  return {
    name,
    pool,
    description: `Managed by Quorate. Do not change its name, SMBIOS settings, network or firewall, and do not detach its disks. Its system disk has the serial ${serial}.`,
    smbios1: smbiosOf({ uuid, site, clusterId, isControlPlane: controlPlane }),
    ostype: 'l26',
    cpu: options.cpuType,
    cores: shape.cpus,
    memory: Math.ceil(shape.memoryBytes / MIB),
    balloon: 0,
    scsihw: 'virtio-scsi-single',
    scsi0: `${storage}:${Math.ceil(shape.diskBytes / GIB)},discard=on,iothread=1,serial=${serial}`,
    ...(shape.dataDiskBytes !== undefined && {
      virtio0: `${storage}:${Math.ceil(shape.dataDiskBytes / GIB)},discard=on,iothread=1,serial=${DATA_DISK_SERIAL}`,
    }),
    ide0: EMPTY_DRIVE,
    ide2: EMPTY_DRIVE,
    boot: 'order=scsi0;ide0;ide2',
    serial0: 'socket',
    ...(getsAgentChannel(release) && { agent: 1 }),
    onboot: 1,
    // The MTU 1 stands for the bridge's, which version 8 does not tell the guest by default.
    net0: `virtio=${macOf(uuid)},bridge=${bridge},firewall=1,mtu=1${vlan === '' ? '' : `,tag=${vlan}`}`,
    ipconfig0: `ip=${address}/${range.prefixLength},gw=${gateway}`,
    nameserver: nameservers.join(' '),
  };
}
