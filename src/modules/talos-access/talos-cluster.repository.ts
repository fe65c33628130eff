import type { TalosNode } from '../../domain/talos-access/find-nodes';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export interface TalosMachine extends TalosNode {
  readonly clusterId: string;
  /** The Talos API's host:port. For a platform machine, it is loaded only for support sessions. */
  readonly endpoint: string | undefined;
  /** False only if the machine is known not to use SideroLink, and so holds no link tokens. */
  readonly mayBeLinked: boolean;
}

export interface TalosCluster {
  readonly id: string;
  readonly name: string;
  readonly nodes: readonly TalosMachine[];
}

/** Finds a cluster with the machines that its tenant owns. */
export abstract class TalosClusterRepository {
  abstract find(
    tx: TenantTx,
    cluster: { readonly id: string } | { readonly name: string },
  ): Promise<TalosCluster | undefined>;
}

/**
 * Looks up a cluster's platform machines: workers of offered classes, which the tenant may reach, and the names of managed
 * machines, to explain why they are refused. Cross-tenant: check cluster ownership first.
 */
export abstract class ManagedMachineNames {
  abstract of(clusterId: string, tenantId: string): Promise<readonly TalosMachine[]>;
}
