/** The metrics kept for each control plane, and how samples combine over time. An absent value is a gap. */
import { HOUR_MS } from '../shared/units';

/** Metric values are stored by position: only append to this list. */
export const METRIC_NAMES = [
  'requestsPerSecond',
  'errorsPerSecond',
  'latencyP50Seconds',
  'latencyP99Seconds',
  'etcdSizeBytes',
  'etcdUsedBytes',
  'etcdQuotaRatio',
  'etcdFsyncP99Seconds',
  'etcdLeaderChanges',
  'cpuRatio',
  'memoryRatio',
  'diskRatio',
  'certificateValidSeconds',
  'apiServerHeapBytes',
] as const;
export type MetricName = (typeof METRIC_NAMES)[number];
export type MetricValues = Readonly<Partial<Record<MetricName, number | undefined>>>;

/** Tail latencies and sizes keep their peak when downsampled, so no spike is hidden. Other metrics are averaged. */
const COMBINED: Partial<Record<MetricName, (a: number, b: number) => number>> = {
  latencyP99Seconds: Math.max,
  etcdSizeBytes: Math.max,
  etcdUsedBytes: Math.max,
  etcdQuotaRatio: Math.max,
  etcdFsyncP99Seconds: Math.max,
  etcdLeaderChanges: (a, b) => a + b,
  certificateValidSeconds: Math.min,
  apiServerHeapBytes: Math.max,
};

export const RAW_RETENTION_MS = 24 * HOUR_MS;
export const HOURLY_RETENTION_MS = 30 * 24 * HOUR_MS;

export interface Uptime {
  readonly upSeconds: number;
  readonly downSeconds: number;
  /** The part of `downSeconds` that planned work explains. Earlier releases stored none. */
  readonly plannedDownSeconds?: number;
}

export interface Sample extends Uptime {
  /** The start of the sample's period, in epoch milliseconds. */
  readonly at: number;
  readonly values: MetricValues;
}

export interface Rollup extends Sample {
  /** How many samples had each metric. */
  readonly counts: MetricValues;
}

export const floorTo = (ms: number, stepMs: number): number => ms - (ms % stepMs);

/** Adds a sample to the rollup of its period. A rollup of another period is discarded. */
export function rollUp(rollup: Rollup | undefined, sample: Sample, stepMs: number): Rollup {
  const at = floorTo(sample.at, stepMs);
  const base: Rollup =
    rollup?.at === at ? rollup : { at, upSeconds: 0, downSeconds: 0, values: {}, counts: {} };
  const values = { ...base.values };
  const counts = { ...base.counts };
  for (const name of METRIC_NAMES) {
    const before = values[name];
    const value = sample.values[name];
    if (value !== undefined) {
      const count = (counts[name] ?? 0) + 1;
      counts[name] = count;
      values[name] =
        before === undefined ? value : (COMBINED[name]?.(before, value) ?? before + (value - before) / count);
    }
  }
  return {
    at,
    upSeconds: base.upSeconds + sample.upSeconds,
    downSeconds: base.downSeconds + sample.downSeconds,
    plannedDownSeconds: (base.plannedDownSeconds ?? 0) + (sample.plannedDownSeconds ?? 0),
    values,
    counts,
  };
}

/** The share of the observed time in which the API was available. Undefined if nothing was observed. */
export const availabilityOf = ({ upSeconds, downSeconds }: Uptime): number | undefined =>
  upSeconds + downSeconds === 0 ? undefined : upSeconds / (upSeconds + downSeconds);

export const byMetric = <T>(make: (name: MetricName, index: number) => T): Record<MetricName, T> =>
  Object.fromEntries(METRIC_NAMES.map((name, index) => [name, make(name, index)])) as Record<MetricName, T>;
