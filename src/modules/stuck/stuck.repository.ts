import type { Page, PageRequest } from '../../platform/http/paging';

/** A stuck object. `since` is ISO 8601. */
export interface StuckRow {
  readonly kind: string;
  readonly name: string;
  readonly waitsFor: string;
  readonly since: string;
  readonly message: string;
  readonly action: string;
  readonly forceable: boolean;
}

export interface StuckCluster {
  readonly tenantName: string;
  readonly clusterName: string;
  readonly stuck: readonly StuckRow[];
}

/** A machine at a hidden provider without a request, such as after a forced removal. */
export interface UnownedMachine {
  readonly providerName: string;
  readonly providerMachineRef: string;
  readonly firstSeenAt: Date;
}

/** Stuck objects across tenants, for platform operators. */
export abstract class StuckRepository {
  /** Paginated by cluster. */
  abstract list(page: PageRequest): Promise<Page<StuckCluster>>;
  /** Unowned machines of platform providers, oldest first, at most 100. */
  abstract unowned(): Promise<readonly UnownedMachine[]>;
}
