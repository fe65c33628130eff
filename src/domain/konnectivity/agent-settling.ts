import type { Condition } from '../shared/condition';

/** Longer than the agents' `minReadySeconds`, and than an agent takes to reconnect and pass its probe. */
const SETTLING_MS = 45_000;

/** Whether an agent's readiness has just changed. A time in the far future comes from a wrong clock, and does not count. */
export const isAgentSettling = (changedAt: Date, now: Date): boolean =>
  Math.abs(now.getTime() - changedAt.getTime()) < SETTLING_MS;

/** Since when a restart of the agents has been waiting or running. Undefined if none is. */
export function agentsOutdatedSince(conditions: readonly Condition[]): Date | undefined {
  const outdated = conditions.find(
    ({ type, status }) => type === 'KonnectivityUpToDate' && status === 'False',
  );
  return outdated && new Date(outdated.lastTransitionTime);
}
