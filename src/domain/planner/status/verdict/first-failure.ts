/** Dates a fault from its first failed probe, which can be minutes before the verdict confirms it. */
import type { ClusterSnapshot } from '../../model/cluster-snapshot';

export function earliest(dates: readonly (Date | undefined)[]): Date | undefined {
  const times = dates.flatMap((date) => date?.getTime() ?? []);
  return times.length === 0 ? undefined : new Date(Math.min(...times));
}

/** When the last API server stopped serving. A machine that was never healthy does not count. */
export function lastServedAt({ machines }: ClusterSnapshot): Date | undefined {
  const times = machines
    .filter(({ role, history }) => role === 'control-plane' && history.healthyAt !== undefined)
    .flatMap(({ history: { outages } }) => (outages?.serving ?? outages?.talos)?.since.getTime() ?? []);
  return times.length === 0 ? undefined : new Date(Math.max(...times));
}
