import type { Page, PageRequest } from '../../platform/http/paging';

/** `since` is ISO 8601. */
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

/** A machine that a hidden provider has and nobody asked for: one whose end was forced, for instance. */
export interface UnownedMachine {
  readonly providerName: string;
  readonly providerMachineRef: string;
  readonly firstSeenAt: Date;
}

/** What is stuck in all tenants: a cross-tenant path, for the staff of the platform. */
export abstract class StuckRepository {
  /** A page is of clusters: those with something stuck. */
  abstract list(page: PageRequest): Promise<Page<StuckCluster>>;
  /** Of the platform's own providers, oldest first, at most a hundred. */
  abstract unowned(): Promise<readonly UnownedMachine[]>;
}
