import type { MemberState } from '../../domain/fleet/fleet-member';
import type { FleetUpgradeState } from '../../domain/fleet/plan-fleet-upgrade';
import type { Page, PageRequest } from '../../platform/http/paging';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export interface FleetUpgradeRequest {
  /** The target version without the `v` prefix; null leaves it unchanged. */
  readonly talosVersion: string | null;
  readonly kubernetesVersion: string | null;
  /** Tenant names; empty means all tenants. */
  readonly tenants: readonly string[];
  readonly stages: readonly string[];
  readonly soakSeconds: number;
  readonly atOnce: number;
  readonly stopAfter: number;
  readonly reason: string;
  readonly overridesWindow: boolean;
}

export interface FleetUpgradeRow extends FleetUpgradeRequest {
  readonly id: string;
  readonly by: string;
  readonly automatic: boolean;
  /** It rolls out a platform config instead of versions. */
  readonly platformConfig: boolean;
  readonly state: FleetUpgradeState;
  readonly message: string;
  readonly startedAt: Date;
  readonly endedAt: Date | null;
  readonly clusters: Readonly<Partial<Record<MemberState, number>>>;
}

export interface FleetUpgradeClusterRow {
  /** The cluster's name, as `TENANT/CLUSTER`. */
  readonly name: string;
  readonly state: MemberState;
  readonly message: string;
  readonly endedAt: Date | null;
}

export interface NewMember {
  readonly clusterId: string;
  readonly name: string;
}

export abstract class FleetUpgradeRepository {
  /** Lists fleet upgrades, newest first. */
  abstract list(tx: TenantTx, page: PageRequest): Promise<Page<FleetUpgradeRow>>;
  abstract get(tx: TenantTx, id: string): Promise<FleetUpgradeRow>;
  /** Lists a fleet upgrade's clusters in rollout order. */
  abstract clusters(
    tx: TenantTx,
    id: string,
    page: PageRequest,
    state: MemberState | undefined,
  ): Promise<Page<FleetUpgradeClusterRow>>;
  /** Throws FLEET_UPGRADE_OPEN if another fleet upgrade that an operator started is in progress. */
  abstract create(
    tx: TenantTx,
    input: FleetUpgradeRequest & { readonly by: string; readonly startedAt: Date },
    members: readonly NewMember[],
  ): Promise<string>;
  /**
   * Changes the state. Resuming clears earlier failures.
   * @throws FLEET_UPGRADE_OVER unless the state is in `from`.
   */
  abstract turn(
    tx: TenantTx,
    id: string,
    from: readonly FleetUpgradeState[],
    to: FleetUpgradeState,
  ): Promise<void>;
}
