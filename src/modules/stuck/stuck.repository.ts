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
  readonly managed: boolean;
  /** The names of the cluster's machines that belong to the tenant. */
  readonly tenantMachines: readonly string[];
  readonly stuck: readonly StuckRow[];
}

/** A machine at a platform provider that has no request, for example after a forced removal. */
export interface UnownedMachine {
  readonly providerName: string;
  readonly providerMachineRef: string;
  readonly firstSeenAt: Date;
}

export abstract class StuckRepository {
  abstract list(page: PageRequest): Promise<Page<StuckCluster>>;
  /** Unowned machines of platform providers, oldest first, at most 100. */
  abstract unowned(): Promise<readonly UnownedMachine[]>;
}
