/**
 * Decides whose records may expire. Talos replaces all its peers with the first answer of a new watch, so records that
 * expired during an outage would cost the first machine to return its KubeSpan tunnels. A cluster's records therefore
 * expire only after this process has served the cluster without a break for as long as a record lives.
 */
import { MAX_TTL_MS } from './affiliate';

export const SWEEP_PERIOD_MS = 60_000;
/** A longer time between sweeps means that the database was unavailable, the process frozen or the clock stepped. */
const MAX_SWEEP_GAP_MS = 3 * SWEEP_PERIOD_MS;

export class ServingTime {
  private servingSince: number;
  private sweptAt: number;
  /** Without a watch, the machines may be unable to reach the service although it runs. */
  private readonly watchedSince = new Map<string, number>();

  constructor(private readonly now: () => Date) {
    this.servingSince = now().getTime();
    this.sweptAt = this.servingSince;
  }

  beginWatching(clusterKey: string): void {
    this.watchedSince.set(clusterKey, this.now().getTime());
  }

  endWatching(clusterKey: string): void {
    this.watchedSince.delete(clusterKey);
  }

  /** Records that the database has answered a sweep. Returns whether any records may expire. */
  recordSweep(): boolean {
    const now = this.now().getTime();
    if (Math.abs(now - this.sweptAt) > MAX_SWEEP_GAP_MS) {
      this.servingSince = now;
    }
    this.sweptAt = now;
    return now - this.servingSince >= MAX_TTL_MS;
  }

  hasBeenWatched(clusterKey: string): boolean {
    return this.sweptAt - (this.watchedSince.get(clusterKey) ?? Infinity) >= MAX_TTL_MS;
  }
}
