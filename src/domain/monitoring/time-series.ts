/** Lays stored samples on an even time grid, and accounts for the time without samples. */
import { HOUR_MS } from '../shared/units';
import {
  floorTo,
  HOURLY_RETENTION_MS,
  RAW_RETENTION_MS,
  rollUp,
  type Rollup,
  type Sample,
  type Uptime,
} from './samples';

export const RANGES = ['15m', '1h', '6h', '24h', '7d', '30d'] as const;
export type MetricsRange = (typeof RANGES)[number];

const RANGE_HOURS: Readonly<Record<MetricsRange, number>> = {
  '15m': 0.25,
  '1h': 1,
  '6h': 6,
  '24h': 24,
  '7d': 168,
  '30d': 720,
};
const MAX_POINTS = 360;

export interface Grid {
  readonly hourly: boolean;
  readonly from: number;
  readonly stepMs: number;
  /** The start time of each step. The last step is the current one. */
  readonly times: readonly number[];
}

export function gridOf(range: MetricsRange, now: number, intervalMs: number): Grid {
  const lengthMs = RANGE_HOURS[range] * HOUR_MS;
  const hourly = lengthMs > RAW_RETENTION_MS;
  const resolutionMs = hourly ? HOUR_MS : intervalMs;
  const stepMs = Math.ceil(lengthMs / MAX_POINTS / resolutionMs) * resolutionMs;
  const length = Math.floor(lengthMs / stepMs);
  const from = floorTo(now, stepMs) - (length - 1) * stepMs;
  return { hourly, from, stepMs, times: Array.from({ length }, (_, index) => from + index * stepMs) };
}

/** One sample per grid time; undefined where nothing was collected. */
export function onGrid(samples: readonly Sample[], { times, stepMs }: Grid): (Sample | undefined)[] {
  const steps = new Map<number, Rollup>();
  for (const sample of samples) {
    const at = floorTo(sample.at, stepMs);
    steps.set(at, rollUp(steps.get(at), sample, stepMs));
  }
  return times.map((at) => steps.get(at));
}

export const availabilityWindowStart = (now: number): number =>
  floorTo(now, HOUR_MS) + HOUR_MS - HOURLY_RETENTION_MS;

interface Coverage {
  readonly since: number;
  readonly latestAt: number | undefined;
  readonly now: number;
  readonly intervalMs: number;
}

/** The time in the availability window without a probe. A probe that may still be running is not missed yet. */
export function unknownSeconds(
  { upSeconds, downSeconds }: Uptime,
  { since, latestAt = 0, now, intervalMs }: Coverage,
): number {
  const end = Math.max(latestAt + intervalMs, floorTo(now, intervalMs) - intervalMs);
  const start = Math.max(since, availabilityWindowStart(now));
  return Math.max(0, (end - start) / 1000 - upSeconds - downSeconds);
}
