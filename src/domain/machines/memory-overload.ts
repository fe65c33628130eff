/** Tells from a control-plane machine's probes that its API server does not fit into its memory. */
import { MINUTE_MS } from '../shared/units';
import type { MachineFacts } from './machine-facts';
import type { Outages } from './machine-outages';

/** The kubelet waits up to 5 minutes before it restarts a container, so a crash loop has several kills in this time. */
export const KILL_WINDOW_MS = 15 * MINUTE_MS;
/** One kill may be one large request. */
const KILLS = 2;
/** A reboot erases the evidence. This is long enough for one, and for the API server to be killed twice again. */
const REMEMBERED_MS = 10 * MINUTE_MS;

/** The time is by the machine's clock, which may be a little ahead. */
export const isRecentKill = (killedAt: string, now: Date): boolean =>
  Math.abs(now.getTime() - Date.parse(killedAt)) < KILL_WINDOW_MS;

/** When a probe last showed an overload; undefined once that is long ago, or the API server serves without kills. */
export function trackOverload(
  known: Date | undefined,
  { apiServerKills = [], kubernetesReady }: MachineFacts,
  outages: Outages | undefined,
  at: Date,
): Date | undefined {
  const kills = apiServerKills.filter((killedAt) => isRecentKill(killedAt, at));
  if (kills.length >= KILLS || outages?.memory?.confirmed === true) {
    return at;
  }
  if (kubernetesReady === true && kills.length === 0) {
    return undefined;
  }
  return known !== undefined && Math.abs(at.getTime() - known.getTime()) < REMEMBERED_MS ? known : undefined;
}
