/**
 * Usage is stored as periods. The rules compare the latest period with the stored rows, and take their times from those
 * rows. So a change that is recorded late, after an outage or an upgrade of Quorate, still gets the right hours.
 */

/** The time in which a control plane ran at one tier, or a worker of one class existed. Times are in ISO 8601. */
export interface UsagePeriod {
  /** The tier or the class. */
  readonly billedAs: string;
  readonly startedAt: string;
  readonly endedAt: string | null;
}

/** Ends the open period, if there is one, and opens another unless `billedAs` is absent. */
export interface UsageChange {
  readonly at: Date;
  readonly billedAs?: string;
}

/** The latest of the stored `times`. It is `now` instead if there is none, or it would overlap `latest` or lie ahead. */
export function timeOfChange(
  times: readonly (string | null | undefined)[],
  latest: UsagePeriod | null,
  now: Date,
): Date {
  const time = Math.max(...times.flatMap((one) => (one ? Date.parse(one) : [])));
  const earliest = latest === null ? 0 : Date.parse(latest.endedAt ?? latest.startedAt);
  return time > earliest && time < now.getTime() ? new Date(time) : now;
}
