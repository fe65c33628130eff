/** The volumes that a VM's config names. The token cannot list a storage's disks, so the configs are all it knows. */
import type { OwnedVm } from './owned-vm';
import { ProxmoxError, type Parameters } from './proxmox-api';
import { GIB, type VmConfig } from './vm-config';

const DRIVE = /^(scsi|ide|sata|virtio|efidisk|tpmstate|unused|mp|rootfs)\d*$/;
const UNITS = ['', 'K', 'M', 'G', 'T'];
/** Each type of storage has its own words for a volume that is in the way. */
const VOLUME_EXISTS = /already exists|file exists/i;
/** The size that is assumed for a kept disk whose VM does not record it. */
const UNKNOWN_BYTES = 20 * GIB;

export interface Volume {
  /** Such as `local-lvm:vm-8000-disk-0`. */
  readonly id: string;
  readonly storage: string;
  readonly bytes: number;
}

const sizesIn = (text: string): number[] =>
  [...text.matchAll(/\bsize=([\d.]+)([KMGT]?)/g)].map(
    ([, amount, unit = '']) => Number(amount) * 1024 ** UNITS.indexOf(unit),
  );

/** The description of a VM with kept disks has their sizes, in the order of `unused0` and `unused1`. */
const unusedBytes = ({ description = '' }: VmConfig, key: string): number =>
  sizesIn(description)[Number(key.slice('unused'.length))] ?? UNKNOWN_BYTES;

/** The disks and the cloud-init image of a VM or a container, without ISO images. */
export function volumesOf(config: VmConfig): Volume[] {
  return Object.entries(config).flatMap(([key, value]) => {
    const drive = DRIVE.test(key) ? String(value) : '';
    const [id, storage] = /^([^:,=]+):(?!iso\/)[^,]+/.exec(drive) ?? [];
    const otherwise = key.startsWith('unused') ? unusedBytes(config, key) : 0;
    return id === undefined || storage === undefined
      ? []
      : { id, storage, bytes: sizesIn(drive)[0] ?? otherwise };
  });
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
