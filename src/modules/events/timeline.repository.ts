import type { Page, PageRequest } from '../../platform/http/paging';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export const TIMELINE_KINDS = ['event', 'operation'] as const;

/** A cluster event, or the start or end of an operation. */
export interface TimelineRow {
  readonly kind: (typeof TIMELINE_KINDS)[number];
  readonly id: string;
  readonly at: Date;
  readonly type: string;
  readonly reason: string;
  readonly message: string;
  /** How often the event has occurred since `firstAt`. */
  readonly count: number;
  readonly firstAt: Date;
}

export abstract class TimelineRepository {
  /** Finds a cluster by name, including the last deleted one. */
  abstract findCluster(tx: TenantTx, name: string): Promise<string | undefined>;
  /** Lists a cluster's timeline, newest first. */
  abstract list(tx: TenantTx, clusterId: string, page: PageRequest): Promise<Page<TimelineRow>>;
}
