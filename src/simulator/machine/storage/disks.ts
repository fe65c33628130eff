import type { NodeConfig } from '../../config/node-config';
import type { MachineDisk } from '../../control-api/control-api-types';
import type { ResourceView } from '../resources/resource-definitions';
import type { MachineRecord } from '../machine-record';

const systemPartitions = ({ lacksBootLoader }: MachineRecord): NonNullable<MachineDisk['partitions']> => [
  { label: 'EFI', filesystem: lacksBootLoader ? '' : 'vfat' },
  { label: 'META', filesystem: 'talosmeta' },
  { label: 'STATE', filesystem: 'xfs' },
  { label: 'EPHEMERAL', filesystem: 'xfs' },
];

const virtioDisks = ({ diskBytes, dataDiskBytes }: MachineRecord): MachineDisk[] =>
  dataDiskBytes === undefined
    ? [
        { name: 'vda', size: diskBytes, transport: 'virtio' },
        { name: 'vdb', size: 10e9, transport: 'virtio' },
      ]
    : [
        { name: 'vda', size: dataDiskBytes, transport: 'virtio', serial: 'quorate-data' },
        { name: 'vdb', size: diskBytes, transport: 'virtio' },
      ];

export const disksOf = (record: MachineRecord): readonly MachineDisk[] =>
  record.disks ?? [{ name: 'sr0', size: 0, cdrom: true, transport: 'ata' }, ...virtioDisks(record)];

/** Older machine records have no system disk; they used `vda`. */
export const systemDiskOf = (record: MachineRecord): string | undefined =>
  record.installedVersion === undefined ? undefined : (record.systemDisk ?? 'vda');

/** The install disk; undefined if the installer would fail. Any `install.diskSelector` gets the first writable disk. */
export function findInstallDisk(
  record: MachineRecord,
  { machine: { install } }: NodeConfig,
): string | undefined {
  return disksOf(record)
    .filter((disk) => disk.cdrom !== true && disk.readonly !== true)
    .find(
      ({ name, symlinks = [] }) =>
        install?.diskSelector ?? [`/dev/${name}`, ...symlinks].includes(install?.disk ?? ''),
    )?.name;
}

export const diskViews = (record: MachineRecord): ResourceView[] =>
  disksOf(record).map(({ name, size, transport, serial, symlinks, cdrom = false, readonly = false }) => ({
    id: name,
    spec: { dev_path: `/dev/${name}`, size, readonly, cdrom, transport, serial, symlinks },
  }));

/** `name` is the file system or partition table that was found, and empty on a blank device. */
export function discoveredVolumes(record: MachineRecord): ResourceView[] {
  return disksOf(record)
    .filter(({ size }) => size > 0)
    .flatMap((disk) => {
      const { name, size } = disk;
      const content: Partial<MachineDisk> =
        name === systemDiskOf(record) ? { partitions: systemPartitions(record) } : disk;
      const { partitions = [], label, filesystem = partitions.length > 0 ? 'gpt' : '' } = content;
      const children = partitions.map((partition, index) => {
        const id = `${name}${/\d$/.test(name) ? 'p' : ''}${index + 1}`;
        const spec = {
          dev_path: `/dev/${id}`,
          type: 'partition',
          parent: name,
          parent_dev_path: `/dev/${name}`,
          size: Math.floor(size / partitions.length),
          name: partition.filesystem ?? '',
          partition_label: partition.label,
          partition_index: index + 1,
        };
        return { id, spec };
      });
      return [
        { id: name, spec: { dev_path: `/dev/${name}`, type: 'disk', size, name: filesystem, label } },
        ...children,
      ];
    });
}
