/** Ports for reading collected metrics. Times are milliseconds since the epoch. */
import type { TierResources } from '../../domain/tiers/size-tiers';
import { isFresh } from '../../domain/monitoring/derive-sample';
import type { Sample, Uptime } from '../../domain/monitoring/samples';
import type { Grid } from '../../domain/monitoring/time-series';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export interface MonitoredCluster {
  readonly id: string;
  readonly name: string;
  readonly managed: boolean;
  readonly size: string | null;
  /** See `ChosenSize`. */
  readonly tier: TierResources | null;
  /** `since`, `scrapedAt` and `latest` are null until collection begins. */
  readonly since: number | null;
  readonly scrapedAt: number | null;
  readonly latest: Sample | null;
}

export interface ChartMarker {
  readonly at: Date;
  readonly kind: 'upgrade' | 'repair' | 'maintenance';
  readonly message: string;
}

export abstract class MetricsRepository {
  abstract findCluster(tx: TenantTx, name: string): Promise<MonitoredCluster | undefined>;
  /** Clusters that have been Ready and are not being deleted. */
  abstract listClusters(tx: TenantTx): Promise<MonitoredCluster[]>;
  /** Returns a cluster's samples, oldest first. */
  abstract samples(tx: TenantTx, clusterId: string, range: Pick<Grid, 'hourly' | 'from'>): Promise<Sample[]>;
  abstract uptime(tx: TenantTx, clusterId: string, from: number): Promise<Uptime>;
  /** Returns the latest 50 chart markers, newest first. */
  abstract markers(tx: TenantTx, clusterId: string, from: number): Promise<ChartMarker[]>;
}

export type FleetMonitor = MonitoredCluster & Uptime & { readonly tenant: string };

export abstract class FleetMetricsRepository {
  /** Lists managed control planes with their uptime since `from`. */
  abstract list(from: number): Promise<FleetMonitor[]>;
}

/** Returns the latest sample, or undefined if it is stale. */
export const currentSample = (
  { latest, scrapedAt }: MonitoredCluster,
  now: number,
  intervalMs: number,
): Sample | undefined => (latest !== null && isFresh(scrapedAt ?? 0, now, intervalMs) ? latest : undefined);
