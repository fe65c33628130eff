/** Renders metrics as text. A missing sample prints as a dash, or as a space in a trend line. */
import type { ClusterMetrics } from '../../api/api-types';
import { renderTable } from '../../output/render-table';

type Unit = (value: number | null) => string;
type Metric = Exclude<keyof ClusterMetrics['series'], 'availability'>;

const unit =
  (factor: number, suffix: string, digits = 1): Unit =>
  (value) =>
    value === null ? '-' : `${Number((value * factor).toFixed(digits))}${suffix}`;
export const percent = unit(100, '%');
export const exactPercent = unit(100, '%', 3);
export const milliseconds = unit(1000, ' ms');
const rate = unit(1, '/s', 2);
const mebibytes = unit(2 ** -20, ' MiB');
const minutes = unit(1 / 60, ' min');

const ROWS: Readonly<Record<Metric, readonly [title: string, unit: Unit]>> = {
  requestsPerSecond: ['API requests', rate],
  errorsPerSecond: ['API errors (5xx)', rate],
  latencyP50Seconds: ['API latency p50', milliseconds],
  latencyP99Seconds: ['API latency p99', milliseconds],
  apiServerHeapBytes: ['API server live heap', mebibytes],
  etcdSizeBytes: ['etcd size', mebibytes],
  etcdUsedBytes: ['etcd in use', mebibytes],
  etcdQuotaRatio: ['etcd quota used', percent],
  etcdFsyncP99Seconds: ['etcd fsync p99', milliseconds],
  etcdLeaderChanges: ['etcd leader changes', unit(1, '')],
  cpuRatio: ['CPU', percent],
  memoryRatio: ['Memory', percent],
  diskRatio: ['Disk', percent],
  certificateValidSeconds: ['Certificates valid', unit(1 / 86_400, ' days', 0)],
};
const BARS = '▁▂▃▄▅▆▇█';
const TREND_WIDTH = 30;

function peakOf(values: readonly (number | null)[]): number | null {
  const known = values.filter((value) => value !== null);
  return known.length === 0 ? null : Math.max(...known);
}

function trend(values: readonly (number | null)[]): string {
  const top = Math.max(peakOf(values) ?? 0, Number.MIN_VALUE);
  const size = Math.ceil(values.length / TREND_WIDTH);
  const bars = Array.from({ length: Math.ceil(values.length / size) }, (_, index) => {
    const peak = peakOf(values.slice(index * size, (index + 1) * size));
    return peak === null ? ' ' : BARS.charAt(Math.round((Math.max(0, peak) / top) * (BARS.length - 1)));
  });
  return `|${bars.join('')}|`;
}

export function metricsText(
  { current, availability, series, advice, markers }: ClusterMetrics,
  range: string,
): string {
  const { ratio, downSeconds, plannedDownSeconds, unknownSeconds } = availability;
  const planned = plannedDownSeconds > 0 ? `, of which ${minutes(plannedDownSeconds)} planned` : '';
  const table = renderTable(Object.keys(ROWS) as Metric[], [
    { title: 'METRIC', cell: (name) => ROWS[name][0] },
    { title: 'NOW', cell: (name) => ROWS[name][1](current[name]) },
    { title: 'PEAK', cell: (name) => ROWS[name][1](peakOf(series[name])) },
    { title: `LAST ${range}`, cell: (name) => trend(series[name]) },
  ]);
  const notes = [
    ...advice.map(({ message }) => `Advice: ${message}\n`),
    ...markers.map(({ at, message }) => `${at}  ${message}\n`),
  ];
  return [
    `Kubernetes API: ${current.available === null ? 'no recent data' : current.available ? 'available' : 'unavailable'}`,
    `30-day availability: ${exactPercent(ratio)} (${minutes(downSeconds)} down${planned}, ${minutes(unknownSeconds)} unknown)\n`,
    table,
    ...(notes.length === 0 ? [] : [notes.join('')]),
  ].join('\n');
}
