import {
  availabilityOf,
  METRIC_NAMES,
  type MetricName,
  type Sample,
} from '../../../domain/monitoring/samples';
import { hasIpAddress } from '../../../domain/shared/hide-ip-addresses';
import { VERDICT_STATUSES, type Verdict } from '../../../domain/planner/model/verdict';

const GAUGES: Readonly<Record<MetricName, readonly [name: string, help: string]>> = {
  requestsPerSecond: ['api_requests_per_second', 'Requests to all API servers.'],
  errorsPerSecond: ['api_errors_per_second', 'Requests that returned a 5xx status.'],
  latencyP50Seconds: ['api_latency_p50_seconds', 'Median request latency, without watches.'],
  latencyP99Seconds: ['api_latency_p99_seconds', '99th percentile of request latency, without watches.'],
  etcdSizeBytes: ['etcd_size_bytes', 'Size of the largest etcd database file.'],
  etcdUsedBytes: ['etcd_used_bytes', 'The part of the etcd database that is in use.'],
  etcdQuotaRatio: ['etcd_quota_ratio', 'Database size as a share of the quota.'],
  etcdFsyncP99Seconds: [
    'etcd_fsync_p99_seconds',
    '99th percentile of WAL fsync latency on the slowest member.',
  ],
  etcdLeaderChanges: ['etcd_leader_changes', 'Leader changes in the latest collection interval.'],
  cpuRatio: ['cpu_ratio', 'CPU use of the busiest machine.'],
  memoryRatio: ['memory_ratio', 'Memory use of the fullest machine.'],
  apiServerHeapBytes: ['api_live_heap_bytes', 'Live heap of the largest API server.'],
  diskRatio: ['disk_ratio', 'Disk use of the fullest machine.'],
  certificateValidSeconds: [
    'certificate_valid_seconds',
    'Time until the first CA or API server certificate expires.',
  ],
};

function gauge(suffix: string, help: string, value: number | undefined): string {
  const name = `quorate_control_plane_${suffix}`;
  return Number.isFinite(value)
    ? `# HELP ${name} ${help}\n# TYPE ${name} gauge\n${name} ${String(value)}\n`
    : '';
}

const VERDICT = 'quorate_control_plane_verdict';

export const verdictText = ({ status, planned }: Verdict): string =>
  [
    `# HELP ${VERDICT} 1 for the current verdict, and 0 for the others.\n# TYPE ${VERDICT} gauge\n`,
    ...VERDICT_STATUSES.map((one) => `${VERDICT}{verdict="${one}"} ${Number(one === status)}\n`),
    gauge('planned_work', 'Whether planned work explains the verdict.', Number(planned === true)),
  ].join('');

/** A value that was not collected recently is left out. */
export const summaryText = (sample: Sample | undefined): string =>
  [
    gauge('monitored', 'Whether Quorate has a recent sample.', Number(sample !== undefined)),
    gauge('api_available', 'Whether any API server is ready.', sample && availabilityOf(sample)),
    ...METRIC_NAMES.map((name) => gauge(...GAUGES[name], sample?.values[name])),
  ].join('');

/** Drops series that have an IP address in a label. Masking the address could make two series identical. */
export const withoutAddressSeries = (block: string): string =>
  hasIpAddress(block)
    ? block
        .split('\n')
        .filter((line) => !hasIpAddress(line))
        .join('\n')
    : block;
