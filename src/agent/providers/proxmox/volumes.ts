/** The volumes that a VM's config names. The token cannot list a storage's disks, so the configs are all it knows. */
import { DATA_DISK_SERIAL } from '../../sdk/infra-provider';
import type { OwnedVm } from './owned-vm';
import { ProxmoxError, type Parameters } from './proxmox-api';
import { GIB, identityOf, propertyOf, systemSerialOf, uuidOf, type VmConfig } from './vm-config';

const DRIVE = /^(scsi|ide|sata|virtio|efidisk|tpmstate|unused|mp|rootfs)\d*$/;
const UNITS = ['', 'K', 'M', 'G', 'T'];
/** Each type of storage has its own words for a volume that is in the way. */
const VOLUME_EXISTS = /already exists|file exists/i;
/** How releases up to 0.6.0 begin the description of a VM with kept disks. */
const KEPT_WITHOUT_IDS = "Quorate keeps this VM's unused disk ";
/** The size that is assumed for a kept disk whose VM does not record it. */
const UNKNOWN_BYTES = 20 * GIB;

export interface Volume {
  /** Its place in the config, such as `scsi0` or `unused1`. */
  readonly key: string;
  /** Such as `local-lvm:vm-8000-disk-0`. */
  readonly id: string;
  readonly storage: string;
  readonly bytes: number;
}

const sizesIn = (text: string): number[] =>
  [...text.matchAll(/\bsize=([\d.]+)([KMGT]?)/g)].map(
    ([, amount, unit = '']) => Number(amount) * 1024 ** UNITS.indexOf(unit),
  );

/** An unused disk has neither a size nor a role in the config, so the description of a VM with kept disks has this. */
export const describeKeptDisk = ({ id, bytes }: Volume): string => `(size=${bytes / GIB}G, ${id})`;

/** Up to 0.6.0, the description has no IDs, and its sizes are in the order of `unused0` and `unused1`. */
const keptDisksOf = ({
  description = '',
}: VmConfig): { id: string | undefined; bytes: number | undefined }[] =>
  [...description.matchAll(/\((size=[^,)]+)(?:, ([^)]+))?\)/g)].map(([, size = '', id]) => ({
    id,
    bytes: sizesIn(size)[0],
  }));

function unusedBytes(config: VmConfig, key: string, id: string): number {
  const kept = keptDisksOf(config);
  const disk =
    kept[0]?.id === undefined ? kept[Number(key.slice('unused'.length))] : kept.find((one) => one.id === id);
  return disk?.bytes ?? UNKNOWN_BYTES;
}

/** The disks and the cloud-init image of a VM or a container, without ISO images and the host's own devices. */
export function volumesOf(config: VmConfig): Volume[] {
  return Object.entries(config).flatMap(([key, value]) => {
    const drive = DRIVE.test(key) ? String(value) : '';
    const [id, storage] = /^([^:,=/]+):(?!iso\/)[^,]+/.exec(drive) ?? [];
    if (id === undefined || storage === undefined) {
      return [];
    }
    const otherwise = key.startsWith('unused') ? unusedBytes(config, key, id) : 0;
    return { key, id, storage, bytes: sizesIn(drive)[0] ?? otherwise };
  });
}

export const isCloudInit = ({ id }: Volume): boolean => /vm-\d+-cloudinit/.test(id);

/**
 * The volumes that Quorate created. A machine's disks are known by their drives and serials, because a move to
 * another storage keeps those and changes the volumes' IDs. If that move keeps its source, that is the operator's copy.
 */
export function ownVolumesOf(config: VmConfig): Volume[] {
  const volumes = volumesOf(config);
  const hasDataDisk = propertyOf(config.virtio0, 'serial') === DATA_DISK_SERIAL;
  const disks =
    identityOf(config)?.keptUntil === undefined
      ? volumes.filter(
          ({ key }) => (key === 'scsi0' && hasSystemDisk(config)) || (key === 'virtio0' && hasDataDisk),
        )
      : keptVolumesOf(config);
  return [...disks, ...volumes.filter(isCloudInit)];
}

/** Whether `scsi0` is the disk that Quorate created. A VM whose description names no serial is from 0.6.0 or earlier. */
function hasSystemDisk(config: VmConfig): boolean {
  const { scsi0, description = '' } = config;
  const wanted = systemSerialOf(uuidOf(config) ?? '');
  const serial = propertyOf(scsi0, 'serial');
  if (serial !== undefined || description.includes(wanted)) {
    return serial === wanted;
  }
  const hasOptions = propertyOf(scsi0, 'discard') === 'on' && propertyOf(scsi0, 'iothread') === '1';
  return hasOptions && !mayHaveBeenSwapped(volumesOf(config));
}

/** A swap leaves the first disk unused, and a later disk on its storage has a higher number. */
function mayHaveBeenSwapped(volumes: readonly Volume[]): boolean {
  const system = volumes.find(({ key }) => key === 'scsi0');
  return volumes.some(
    ({ key, id, storage }) =>
      key.startsWith('unused') &&
      storage === system?.storage &&
      id.localeCompare(system.id, 'en', { numeric: true }) < 0,
  );
}

function keptVolumesOf(config: VmConfig): Volume[] {
  const unused = volumesOf(config).filter(({ key }) => key.startsWith('unused'));
  const kept = keptDisksOf(config);
  if (config.description?.startsWith(KEPT_WITHOUT_IDS) !== true) {
    return unused.filter(({ id }) => kept.some((one) => one.id === id));
  }
  // Without IDs, Quorate's disks cannot be told from a further one.
  return unused.length <= Math.max(1, kept.length) ? unused : [];
}

/**
 * Proxmox destroys only the volumes that a VM owns. A file belongs to the VM whose directory it is in, whatever its name.
 * Most other storages have the owner's ID in a volume's name.
 */
export function isOfAnotherVm({ id }: Volume, vmid: number): boolean {
  const owner = /[:/](\d+)\/[^/]+$/.exec(id) ?? /[:/](?:vm|base)-(\d+)-[^/]*$/.exec(id);
  return owner !== null && Number(owner[1]) !== vmid;
}

/** Proxmox gives a new disk the lowest free number, so each number that it skipped is a disk that an earlier VM with this ID left. */
export function disksBefore({ scsi0 = '', virtio0 = scsi0 }: VmConfig): string[] {
  const [, head = '', number, tail = ''] = /^([^,]+-disk-)(\d+)([^,]*)/.exec(virtio0) ?? [];
  return Array.from({ length: Number(number ?? 0) }, (_, n) => `${head}${n}${tail}`).filter(
    (id) => id !== scsi0.split(',')[0],
  );
}

/**
 * Puts Proxmox's cloud-init image into the second drive. The image has a fixed name, so one that an earlier VM with this
 * ID left is used again. It holds no secret, and Proxmox rewrites it at each start.
 */
export async function attachCloudInit(vm: OwnedVm, storage: string, changes: Parameters): Promise<void> {
  try {
    await vm.configure({ ...changes, ide2: `${storage}:cloudinit` });
  } catch (error) {
    if (!(error instanceof ProxmoxError && VOLUME_EXISTS.test(error.message))) {
      throw error;
    }
    const { vmid } = vm.place;
    const extension = /-cloudinit(\.\w+)/.exec(error.message)?.[1];
    const name =
      extension === undefined ? `vm-${vmid}-cloudinit` : `${vmid}/vm-${vmid}-cloudinit${extension}`;
    await vm.configure({ ...changes, ide2: `${storage}:${name},media=cdrom` });
  }
}
