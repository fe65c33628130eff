/** Turns two scrapes of a control plane into one sample. Requests are summed; other metrics take the worst machine. */
import { HOUR_MS } from '../shared/units';
import { isFromFuture } from '../shared/clock-skew';
import { type Buckets, quantileOfIncrease } from './histogram';
import { type MetricValues, rollUp, type Rollup, type Sample } from './samples';
import { countInterval, type RecordedDowntime } from './recorded-downtime';

export interface ApiServerCounters {
  /** The process start time. A change means that its counters were reset. */
  readonly startTime: number;
  readonly requests: number;
  readonly errors: number;
  readonly latency: Buckets;
  /** What its last garbage collection could not free. A server that was built before Go 1.21 does not report it. */
  readonly liveHeapBytes?: number;
}

export interface EtcdCounters {
  readonly startTime: number;
  readonly quotaBytes: number;
  readonly leaderChanges: number;
  readonly fsync: Buckets;
}

/** One machine's metrics. A source that could not be read is absent. */
export interface MachineReading {
  readonly apiReady: boolean;
  readonly api?: ApiServerCounters;
  readonly etcd?: EtcdCounters;
  readonly etcdSizeBytes?: number;
  readonly etcdUsedBytes?: number;
  readonly cpu?: { readonly busySeconds: number; readonly totalSeconds: number };
  readonly memoryRatio?: number;
  readonly diskRatio?: number;
  readonly certificateExpiresAt?: number;
}

/** One scrape of a control plane. Times are epoch milliseconds. */
export interface Scrape {
  readonly at: number;
  readonly caExpiresAt: number;
  /** Readings by hostname. */
  readonly machines: Readonly<Record<string, MachineReading>>;
}

/** The state kept between scrapes. */
export interface MonitorState {
  readonly scrape: Scrape;
  readonly latest: Sample;
  readonly hour: Rollup;
  /** See `CountedInterval`. Earlier releases stored none. */
  readonly countedSeconds?: number;
}

/** A scrape older than this many intervals is stale, and is not used for rates or current values. */
const STALE_INTERVALS = 2.5;

export const isFresh = (scrapedAt: number, now: number, intervalMs: number): boolean =>
  now - scrapedAt <= STALE_INTERVALS * intervalMs && !isFromFuture(scrapedAt, now);

/** @param slot the start of the interval that the scrape stands for. */
export function advanceMonitor(
  state: MonitorState | undefined,
  scrape: Scrape,
  slot: number,
  intervalMs: number,
  downtime?: RecordedDowntime,
): MonitorState {
  const previous = state?.scrape;
  const isComparable =
    previous !== undefined && previous.at < scrape.at && isFresh(previous.at, scrape.at, intervalMs);
  const isUp = Object.values(scrape.machines).some(({ apiReady }) => apiReady);
  const interval = { isUp, seconds: intervalMs / 1000 };
  // The record survives a platform restore, but the samples do not, so the first one takes over no earlier outages.
  const counted = state?.countedSeconds ?? downtime?.endedSeconds;
  const { countedSeconds, ...uptime } = countInterval(interval, downtime, counted);
  const latest = {
    at: slot,
    ...uptime,
    values: { ...gauges(scrape), ...(isComparable && rates(previous, scrape)) },
  };
  return { scrape, latest, hour: rollUp(state?.hour, latest, HOUR_MS), countedSeconds };
}

function gauges({ at, caExpiresAt, machines }: Scrape): MetricValues {
  const all = Object.values(machines);
  const expiresAt = Math.min(caExpiresAt, ...all.flatMap((m) => m.certificateExpiresAt ?? []));
  const isCertificateKnown = all.some((m) => m.certificateExpiresAt !== undefined) || caExpiresAt <= at;
  return {
    etcdSizeBytes: worst(all, (m) => m.etcdSizeBytes),
    etcdUsedBytes: worst(all, (m) => m.etcdUsedBytes),
    etcdQuotaRatio: worst(all, ({ etcd, etcdSizeBytes = NaN }) => etcd && etcdSizeBytes / etcd.quotaBytes),
    memoryRatio: worst(all, (m) => m.memoryRatio),
    apiServerHeapBytes: worst(all, (m) => m.api?.liveHeapBytes),
    diskRatio: worst(all, (m) => m.diskRatio),
    certificateValidSeconds: isCertificateKnown ? (expiresAt - at) / 1000 : undefined,
  };
}

type Pair = readonly [before: MachineReading | undefined, after: MachineReading];

function rates(before: Scrape, after: Scrape): MetricValues {
  const pairs = Object.entries(after.machines).map(([name, now]): Pair => [before.machines[name], now]);
  const etcd = pairs.flatMap(([a, b]) => sameProcess(a?.etcd, b.etcd));
  return {
    ...requestRates(pairs, (after.at - before.at) / 1000),
    etcdFsyncP99Seconds: worst(etcd, ([a, b]) => quantileOfIncrease(0.99, [[a.fsync, b.fsync]])),
    etcdLeaderChanges: worst(etcd, ([a, b]) => b.leaderChanges - a.leaderChanges),
    cpuRatio: worst(pairs, ([a, b]) =>
      a?.cpu && b.cpu && b.cpu.totalSeconds > a.cpu.totalSeconds
        ? Math.min(1, (b.cpu.busySeconds - a.cpu.busySeconds) / (b.cpu.totalSeconds - a.cpu.totalSeconds))
        : undefined,
    ),
  };
}

/** Reports no rate if a serving API server is missing, because the sum would be too low. */
function requestRates(pairs: readonly Pair[], seconds: number): MetricValues {
  const serving = pairs.filter(([, b]) => b.apiReady);
  const api = serving
    .flatMap(([a, b]) => sameProcess(a?.api, b.api))
    .filter(([a, b]) => b.requests >= a.requests && b.errors >= a.errors);
  if (api.length === 0 || api.length < serving.length) {
    return {};
  }
  const rate = (counter: 'requests' | 'errors'): number =>
    api.reduce((sum, [a, b]) => sum + b[counter] - a[counter], 0) / seconds;
  const latencies = api.map(([a, b]) => [a.latency, b.latency] as const);
  return {
    requestsPerSecond: rate('requests'),
    errorsPerSecond: rate('errors'),
    latencyP50Seconds: quantileOfIncrease(0.5, latencies),
    latencyP99Seconds: quantileOfIncrease(0.99, latencies),
  };
}

const sameProcess = <T extends { readonly startTime: number }>(
  a: T | undefined,
  b: T | undefined,
): [T, T][] => (a !== undefined && a.startTime === b?.startTime ? [[a, b]] : []);

function worst<T>(items: readonly T[], valueOf: (item: T) => number | undefined): number | undefined {
  const values = items
    .flatMap((item) => valueOf(item) ?? [])
    .filter((value) => Number.isFinite(value) && value >= 0);
  return values.length === 0 ? undefined : Math.max(...values);
}
