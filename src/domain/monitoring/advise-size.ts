/** Advice for a control plane that is too small for its load. */
import { apiServerMemoryLimit, LIVE_HEAP_SHARE } from '../sizes/api-server-memory';
import { largerSize } from '../sizes/choose-size';
import { BUILT_IN_TIERS, type ChosenSize, resourcesOf, type TierResources } from '../sizes/size-tiers';
import type { MetricValues, Sample } from './samples';

export interface SizeAdvice {
  readonly resource: string;
  readonly message: string;
  /** The smallest tier with more of the resource. Null for the largest tier and for the tenant's own machines. */
  readonly size: string | null;
}

/** The reason of the event that announces advice. */
export const SIZE_ADVISED = 'LargerSizeAdvised';

interface Resource {
  readonly name: string;
  readonly limit: number;
  /** `tier` is undefined for the tenant's own machines. */
  readonly use: (values: MetricValues, tier: TierResources | undefined) => number | undefined;
  readonly capacity: (tier: TierResources) => number;
}

const RESOURCES: readonly Resource[] = [
  { name: 'CPU', limit: 0.8, use: (v) => v.cpuRatio, capacity: (t) => t.shape.cpus },
  { name: 'Memory', limit: 0.85, use: (v) => v.memoryRatio, capacity: (t) => t.shape.memoryBytes },
  {
    // The soft limit keeps the machine's memory use low until the live heap no longer fits.
    name: 'API server heap',
    limit: LIVE_HEAP_SHARE,
    use: ({ apiServerHeapBytes }, tier) =>
      tier && apiServerHeapBytes && apiServerHeapBytes / apiServerMemoryLimit(tier.shape.memoryBytes),
    capacity: (t) => t.shape.memoryBytes,
  },
  { name: 'Disk', limit: 0.8, use: (v) => v.diskRatio, capacity: (t) => t.shape.diskBytes },
  {
    name: 'etcd quota',
    limit: 0.7,
    // Count only used bytes: space that defragmentation frees needs no larger tier.
    use: ({ etcdQuotaRatio, etcdUsedBytes = 0, etcdSizeBytes = 1 }) =>
      etcdQuotaRatio === undefined ? undefined : (etcdQuotaRatio * etcdUsedBytes) / etcdSizeBytes,
    capacity: (t) => t.etcdQuotaBytes,
  },
];
const SUSTAINED_MINUTES = 30;

interface Shortage {
  readonly resource: Resource;
  readonly minutes: number;
  readonly size: string | null;
  readonly fix: string;
}

const tierOf = (size: ChosenSize | null): TierResources | undefined =>
  size === null ? undefined : resourcesOf(size);

/** Whether one sample is over a limit, without which there is no advice. */
export const isOverLimit = ({ values }: Sample, size: ChosenSize | null): boolean =>
  RESOURCES.some(({ use, limit }) => (use(values, tierOf(size)) ?? 0) > limit);

/** Advises on each resource that was over its limit for half of the last hour, and still is. Samples are oldest first. */
export const adviseSize = (
  lastHour: readonly Sample[],
  size: ChosenSize | null,
  tiers = BUILT_IN_TIERS,
): SizeAdvice[] =>
  findShortages(lastHour, size, tiers).map((shortage) => ({
    resource: shortage.resource.name,
    message: describe(shortage, String(Math.round(shortage.minutes))),
    size: shortage.size,
  }));

/** The same advice with a topic that stays the same while it holds, so that it is announced only once. */
export const sizeNotices = (
  lastHour: readonly Sample[],
  size: ChosenSize | null,
  tiers = BUILT_IN_TIERS,
): { readonly topic: string; readonly message: string }[] =>
  findShortages(lastHour, size, tiers).map((shortage) => ({
    topic: `${shortage.resource.name}:${shortage.size ?? ''}`,
    message: describe(shortage, `at least ${SUSTAINED_MINUTES}`),
  }));

const describe = ({ resource: { name, limit }, fix }: Shortage, minutes: string): string =>
  `${name} use was above ${limit * 100}% for ${minutes} minutes of the last hour. ${fix}`;

function findShortages(
  lastHour: readonly Sample[],
  size: ChosenSize | null,
  tiers: typeof BUILT_IN_TIERS,
): Shortage[] {
  const tier = tierOf(size);
  return RESOURCES.flatMap((resource) => {
    const { limit, use, capacity } = resource;
    const known = lastHour.filter(({ values }) => use(values, tier) !== undefined);
    const over = known.filter(({ values }) => (use(values, tier) ?? 0) > limit);
    const minutes = over.reduce((sum, one) => sum + one.upSeconds + one.downSeconds, 0) / 60;
    if (minutes < SUSTAINED_MINUTES || over.at(-1) !== known.at(-1)) {
      return [];
    }
    const larger = tier && largerSize(tier, tiers, capacity);
    const otherwise =
      tier === undefined
        ? 'Give the control plane more resources.'
        : 'This is the largest size: reduce the load.';
    const fix = larger === undefined ? otherwise : `Scale the control plane to size ${larger.name}.`;
    return [{ resource, minutes, size: larger?.name ?? null, fix }];
  });
}
