/** Longer than the agents' `minReadySeconds`, and than an agent takes to reconnect and pass its probe. */
const SETTLING_MS = 45_000;

/** Whether an agent's readiness has just changed. A time in the far future comes from a wrong clock, and does not count. */
export const isAgentSettling = (changedAt: Date, now: Date): boolean =>
  Math.abs(now.getTime() - changedAt.getTime()) < SETTLING_MS;
