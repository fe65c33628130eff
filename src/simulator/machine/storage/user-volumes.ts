/** The volumes of a config's documents. One that fails holds up neither the boot nor the kubelet. */
import { celEnv, celMap, celUint, parse, plan } from '@bufbuild/cel';
import type { ConfigDocument } from '../../config/node-config';
import type { MachineDisk } from '../../control-api/control-api-types';
import { fieldAt } from '../../kubernetes/kube-object';
import type { Machine } from '../machine-environment';
import type { ResourceView } from '../resources/resource-definitions';
import { disksOf, systemDiskOf } from './disks';

const PREFIXES: Readonly<Record<string, string>> = {
  UserVolumeConfig: 'u-',
  RawVolumeConfig: 'r-',
  SwapVolumeConfig: 's-',
};

const UNITS = { kB: 1e3, MB: 1e6, GB: 1e9, TB: 1e12, KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30, TiB: 2 ** 40 };
const DEFAULT_MIN_BYTES = 100 * UNITS.MiB;

function bytesIn(size: unknown): number {
  const [, amount, unit] = /^([\d.]+) *(\w*)$/.exec(String(size)) ?? [];
  const [, factor = 1] = Object.entries(UNITS).find(([name]) => name === unit) ?? [];
  return amount === undefined ? DEFAULT_MIN_BYTES : Number(amount) * factor;
}

function matches(selector: unknown, disk: MachineDisk, isSystem: boolean): boolean {
  const { name, size, serial = '', transport = '', symlinks = [] } = disk;
  const fields = {
    dev_path: `/dev/${name}`,
    size: celUint(BigInt(size)),
    serial,
    transport,
    symlinks: [...symlinks],
  };
  const units = Object.entries(UNITS).map(([unit, bytes]) => [unit, celUint(BigInt(bytes))] as const);
  const evaluate = plan(celEnv(), parse(String(selector)));
  return (
    evaluate({
      ...Object.fromEntries(units),
      system_disk: isSystem,
      disk: celMap(new Map(Object.entries(fields))),
    }) === true
  );
}

/** The errors are Talos's. EPHEMERAL fills the system disk, unless it has a provisioning of its own. */
export function userVolumes({ record, config }: Machine): ResourceView[] {
  const documents = config?.documents ?? [];
  const system = systemDiskOf(record);
  const hasRoom = documents.some(({ name, content }) => name === 'EPHEMERAL' && 'provisioning' in content);
  const disks = disksOf(record).filter(({ cdrom, readonly }) => cdrom !== true && readonly !== true);
  const free = new Map(disks.map(({ name, size }) => [name, name === system && !hasRoom ? 0 : size]));
  const provision = ({ content }: ConfigDocument): object => {
    if (content['volumeType'] === 'directory') {
      return { phase: 'ready', type: 'directory' };
    }
    const selector = fieldAt(content, 'provisioning.diskSelector.match');
    const matched = disks.filter((disk) => matches(selector, disk, disk.name === system));
    const minBytes = bytesIn(fieldAt(content, 'provisioning.minSize'));
    const disk = matched.find(({ name }) => (free.get(name) ?? 0) >= minBytes);
    if (disk === undefined) {
      const count = matched.length;
      const errorMessage =
        count === 0
          ? 'no disks matched selector for volume'
          : `no disks matched for volume (${count} matched selector): ${count} have not enough space, 0 have wrong format, 0 have other issues`;
      return { phase: 'failed', type: 'partition', errorMessage };
    }
    free.set(disk.name, (free.get(disk.name) ?? 0) - minBytes);
    return { phase: 'ready', type: 'partition', parentLocation: `/dev/${disk.name}` };
  };
  return documents
    .filter(({ kind }) => Object.hasOwn(PREFIXES, kind))
    .map((document) => ({ id: `${PREFIXES[document.kind]}${document.name}`, spec: provision(document) }));
}
