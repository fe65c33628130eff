/** Cumulative Prometheus histograms. */

/** Histogram counts by upper bound, as in the `le` label. */
export type Buckets = Readonly<Record<string, number>>;

/** The quantile of the combined increase of several histograms, interpolated like `histogram_quantile`. */
export function quantileOfIncrease(
  q: number,
  pairs: readonly (readonly [before: Buckets, after: Buckets])[],
): number | undefined {
  const gained = new Map<number, number>();
  for (const [before, after] of pairs) {
    for (const [le, count] of Object.entries(after)) {
      const bound = le === '+Inf' ? Infinity : Number(le);
      gained.set(bound, (gained.get(bound) ?? 0) + count - (before[le] ?? 0));
    }
  }
  const rank = q * (gained.get(Infinity) ?? 0);
  if (rank <= 0) {
    return undefined;
  }
  let lower = 0;
  let below = 0;
  for (const [bound, count] of [...gained].sort(([a], [b]) => a - b).slice(0, -1)) {
    if (count >= rank) {
      return lower + ((bound - lower) * (rank - below)) / (count - below);
    }
    lower = bound;
    below = count;
  }
  return lower;
}
