/** Size tiers of managed control planes: the number of machines (1, 3 or 5) and their shape. */
import type { MachineSource } from '../cluster/cluster-spec';

export interface MachineShape {
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly diskBytes: number;
}

export interface SizeTier {
  readonly name: string;
  readonly machines: 1 | 3 | 5;
  readonly shape: MachineShape;
  readonly etcdQuotaBytes: number;
}

const GIB = 1024 ** 3;
export const DEFAULT_ETCD_QUOTA_BYTES = 2 * GIB;
const shape = (cpus: number, memoryGib: number, diskGib: number): MachineShape => ({
  cpus,
  memoryBytes: memoryGib * GIB,
  diskBytes: diskGib * GIB,
});

export const SIZE_TIERS: readonly SizeTier[] = [
  { name: 'xs', machines: 1, shape: shape(1, 2, 10), etcdQuotaBytes: 2 * GIB },
  { name: 's', machines: 1, shape: shape(2, 4, 20), etcdQuotaBytes: 2 * GIB },
  { name: 'm', machines: 3, shape: shape(2, 4, 20), etcdQuotaBytes: 2 * GIB },
  { name: 'l', machines: 3, shape: shape(4, 8, 40), etcdQuotaBytes: 4 * GIB },
  { name: 'xl', machines: 5, shape: shape(8, 16, 80), etcdQuotaBytes: 8 * GIB },
];

export function findSizeTier(name: string): SizeTier | undefined {
  return SIZE_TIERS.find((tier) => tier.name === name);
}

/** The tier's etcd quota; undefined for an unmanaged control plane. */
export const etcdQuotaOf = (source: MachineSource): number | undefined =>
  source.kind === 'managed' ? findSizeTier(source.size)?.etcdQuotaBytes : undefined;
