/** The arithmetic of the writers' records: outages, and which acknowledged writes are missing. */

export interface Write {
  /** The name of the ConfigMap. */
  readonly name: string;
  /** When the API server acknowledged it, in milliseconds by the worker's clock. */
  readonly at: number;
}

/** A period whose writes a restore discards by design, in milliseconds by this host's clock. */
export interface DiscardedPeriod {
  readonly from: number;
  readonly until: number;
}

/** Some images print whole seconds only, and the workers' clocks differ a little from this host's. */
const CLOCK_TOLERANCE_MS = 2_000;

/** A record is `SECONDS STATUS NAME`. Where `date` has no `%N`, the seconds end in `.` or `.%N`. */
const ACKNOWLEDGED = /^(\d+(?:\.\d+)?)\S* 20[01] (\S+)\n/gm;

/** Skips failed attempts, and a last line that is still being written. */
export function parseWrites(records: string): Write[] {
  return [...records.matchAll(ACKNOWLEDGED)].map(([, seconds, name = '']) => ({
    name,
    at: Math.round(Number(seconds) * 1000),
  }));
}

export const countUnauthorized = (records: string): number => records.match(/^\S+ 401 /gm)?.length ?? 0;

/** Each pod writes about once a second, so a shorter gap is no outage. */
const MIN_OUTAGE_MS = 2_000;

export interface Gaps {
  readonly longestGapMs: number;
  /** The number of gaps of more than 2 seconds, and their sum. */
  readonly outages: number;
  readonly totalOutageMs: number;
}

/** Measures the times in which no writer succeeded, from the last of the `earlier` writes to the last of `writes`. */
export function measureGaps(earlier: readonly Write[], writes: readonly Write[]): Gaps {
  const times = writes.map(({ at }) => at).sort((a, b) => a - b);
  let previous =
    earlier.length === 0 ? (times[0] ?? 0) : earlier.reduce((last, { at }) => Math.max(last, at), 0);
  const gaps: number[] = [];
  for (const at of times) {
    gaps.push(at - previous);
    previous = Math.max(previous, at);
  }
  const outages = gaps.filter((gap) => gap > MIN_OUTAGE_MS);
  return {
    longestGapMs: Math.max(0, ...gaps),
    outages: outages.length,
    totalOutageMs: outages.reduce((total, gap) => total + gap, 0),
  };
}

export interface MissingWrites {
  readonly discarded: readonly Write[];
  readonly lost: readonly Write[];
}

/** Sorts the acknowledged writes that are not stored into those that a restore explains and those that nothing does. */
export function findMissing(
  acknowledged: readonly Write[],
  stored: ReadonlySet<string>,
  periods: readonly DiscardedPeriod[],
): MissingWrites {
  const isDiscarded = ({ at }: Write): boolean =>
    periods.some(({ from, until }) => at >= from - CLOCK_TOLERANCE_MS && at <= until + CLOCK_TOLERANCE_MS);
  const missing = acknowledged.filter(({ name }) => !stored.has(name));
  return { discarded: missing.filter(isDiscarded), lost: missing.filter((write) => !isDiscarded(write)) };
}

export interface WriteFigures extends Gaps {
  readonly acknowledged: number;
  readonly discarded: number;
  readonly lost: number;
}

export function sumFigures(stages: readonly WriteFigures[]): WriteFigures {
  const sum = (key: keyof WriteFigures): number => stages.reduce((total, stage) => total + stage[key], 0);
  return {
    longestGapMs: Math.max(0, ...stages.map((stage) => stage.longestGapMs)),
    outages: sum('outages'),
    totalOutageMs: sum('totalOutageMs'),
    acknowledged: sum('acknowledged'),
    discarded: sum('discarded'),
    lost: sum('lost'),
  };
}

export const formatSeconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

export function describeFigures(figures: WriteFigures): string {
  const { longestGapMs, outages, totalOutageMs, acknowledged, discarded, lost } = figures;
  return [
    `longest API outage ${formatSeconds(longestGapMs)}`,
    `${formatSeconds(totalOutageMs)} without writes in ${outages} ${outages === 1 ? 'outage' : 'outages'}`,
    `${acknowledged} writes acknowledged, ${discarded} discarded by a restore, ${lost} lost`,
  ].join('; ');
}
