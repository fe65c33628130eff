/** Sums the few series that Quorate keeps from the metrics of an API server or an etcd member. */
import type { ApiServerCounters, EtcdCounters } from '../../domain/monitoring/derive-sample';
import { readSamples } from './read-exposition';

const START_TIME = 'process_start_time_seconds';
const REQUESTS = 'apiserver_request_total';
const LATENCY = 'apiserver_request_duration_seconds_bucket';
const LIVE_HEAP = 'go_gc_heap_live_bytes';
const QUOTA = 'etcd_server_quota_backend_bytes';
const LEADER_CHANGES = 'etcd_server_leader_changes_seen_total';
const FSYNC = 'etcd_disk_wal_fsync_duration_seconds_bucket';
/** Matches long-running requests, whose duration is only how long the client stayed connected. */
const LONG_RUNNING = /verb="(?:WATCH|CONNECT)/;
const BOUND = /[{,]le="(\+Inf|\d{1,4}(?:\.\d{1,20})?(?:e-\d\d)?)"/;
const MAX_BUCKETS = 40;

export async function readApiServerCounters(body: AsyncIterable<Buffer>): Promise<ApiServerCounters> {
  const counters = { startTime: 0, requests: 0, errors: 0 };
  const heap: { liveHeapBytes?: number } = {};
  const latency = new Map<string, number>();
  await readSamples(body, [START_TIME, LIVE_HEAP, REQUESTS, LATENCY], (name, labels, value) => {
    if (name === START_TIME) {
      counters.startTime = value;
    } else if (name === LIVE_HEAP) {
      heap.liveHeapBytes = value;
    } else if (name === REQUESTS) {
      counters.requests += value;
      counters.errors += labels.includes('code="5') ? value : 0;
    } else if (!LONG_RUNNING.test(labels)) {
      addBucket(latency, labels, value);
    }
  });
  if (counters.requests === 0) {
    throw new Error(`${REQUESTS} is missing`);
  }
  return { ...counters, ...heap, latency: Object.fromEntries(latency) };
}

export async function readEtcdCounters(body: AsyncIterable<Buffer>): Promise<EtcdCounters> {
  const values = new Map<string, number>();
  const fsync = new Map<string, number>();
  await readSamples(body, [START_TIME, QUOTA, LEADER_CHANGES, FSYNC], (name, labels, value) => {
    if (name === FSYNC) {
      addBucket(fsync, labels, value);
    } else {
      values.set(name, value);
    }
  });
  const quotaBytes = values.get(QUOTA);
  const leaderChanges = values.get(LEADER_CHANGES);
  if (quotaBytes === undefined || leaderChanges === undefined) {
    throw new Error("etcd's server metrics are missing");
  }
  return {
    startTime: values.get(START_TIME) ?? 0,
    quotaBytes,
    leaderChanges,
    fsync: Object.fromEntries(fsync),
  };
}

function addBucket(buckets: Map<string, number>, labels: string, count: number): void {
  const le = BOUND.exec(labels)?.[1];
  if (le === undefined || buckets.size > MAX_BUCKETS) {
    throw new Error('a histogram has invalid buckets');
  }
  buckets.set(le, (buckets.get(le) ?? 0) + count);
}
