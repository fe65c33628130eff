/** The charts of the Monitoring tab, and the units of their values. */
import type { ClusterMetrics } from '../../api/monitoring';
import { bytes } from '../../ui/format';

export type Unit = (value: number | null | undefined) => string;

export interface ChartSpec {
  readonly title: string;
  readonly unit: Unit;
  /** The y-axis reaches at least this value. */
  readonly top: number;
  /** The allowed distances between ticks, where decimal steps would not do. */
  readonly steps?: number[];
  readonly lines: readonly (readonly [metric: keyof ClusterMetrics['series'], label: string])[];
}

const orDash =
  (format: (value: number) => string): Unit =>
  (value) =>
    typeof value === 'number' ? format(value) : '–';
const short = (value: number): string => String(Number(value.toPrecision(3)));
export const percent = orDash((value) => `${Number((value * 100).toFixed(value < 0.01 ? 2 : 1))}%`);
export const exactPercent = orDash((value) => `${Number((value * 100).toFixed(3))}%`);
export const latency = orDash((value) => (value < 1 ? `${short(value * 1000)} ms` : `${short(value)} s`));
const rate = orDash((value) => `${short(value)}/s`);
const POWERS_OF_TWO = Array.from({ length: 41 }, (_, exponent) => 2 ** exponent);

export const CHARTS: Readonly<Record<string, readonly ChartSpec[]>> = {
  'Kubernetes API': [
    { title: 'Availability', unit: percent, top: 1, lines: [['availability', 'Available']] },
    {
      title: 'Request rate',
      unit: rate,
      top: 1,
      lines: [
        ['requestsPerSecond', 'Requests'],
        ['errorsPerSecond', '5xx'],
      ],
    },
    {
      title: 'Request latency',
      unit: latency,
      top: 0.01,
      lines: [
        ['latencyP99Seconds', 'p99'],
        ['latencyP50Seconds', 'p50'],
      ],
    },
    {
      title: 'Live heap',
      unit: orDash(bytes),
      top: 2 ** 20,
      steps: POWERS_OF_TWO,
      lines: [['apiServerHeapBytes', 'Largest']],
    },
  ],
  etcd: [
    {
      title: 'Database size',
      unit: orDash(bytes),
      top: 2 ** 20,
      steps: POWERS_OF_TWO,
      lines: [
        ['etcdSizeBytes', 'On disk'],
        ['etcdUsedBytes', 'In use'],
      ],
    },
    { title: 'WAL fsync latency', unit: latency, top: 0.01, lines: [['etcdFsyncP99Seconds', 'p99']] },
    {
      title: 'Leader changes',
      unit: orDash(short),
      top: 2,
      steps: POWERS_OF_TWO,
      lines: [['etcdLeaderChanges', 'Changes']],
    },
  ],
  'Busiest machine': [
    { title: 'CPU', unit: percent, top: 1, lines: [['cpuRatio', 'Used']] },
    { title: 'Memory', unit: percent, top: 1, lines: [['memoryRatio', 'Used']] },
    { title: 'Disk', unit: percent, top: 1, lines: [['diskRatio', 'Used']] },
  ],
};

const MIN_POINTS = 10;

/** Drops the time before the cluster existed, so that a new cluster's data fills the charts. */
export function since(createdAt: string, metrics: ClusterMetrics): ClusterMetrics {
  const kept = Math.max(MIN_POINTS, metrics.times.filter((at) => at >= createdAt).length + 1);
  const series = Object.entries(metrics.series).map(([name, values]) => [name, values.slice(-kept)]);
  return {
    ...metrics,
    times: metrics.times.slice(-kept),
    series: Object.fromEntries(series) as ClusterMetrics['series'],
  };
}
