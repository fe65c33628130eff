import type {
  AskedVersions,
  FleetUpgradePlan,
  FleetUpgradeView,
} from '../../domain/fleet/plan-fleet-upgrade';
import type { NewMember } from './fleet-upgrade.repository';

export interface Candidate extends NewMember, Required<AskedVersions> {
  readonly tenantId: string;
  /** Without its tenant. */
  readonly cluster: string;
}

export interface ClaimedFleetUpgrade extends FleetUpgradeView {
  readonly id: string;
  readonly by: string;
  readonly reason: string;
}

/** Reads and writes of a fleet upgrade, across tenants. */
export abstract class FleetUpgradeRunRepository {
  /** Running managed clusters, in an order independent of their tenant. */
  abstract candidates(tenants: readonly string[]): Promise<Candidate[]>;
  /** One of several concurrent replicas gets the claim, until `until`. */
  abstract claim(now: Date, until: Date): Promise<ClaimedFleetUpgrade | undefined>;
  /** Finds the tenants of these clusters. */
  abstract locate(
    clusterIds: readonly string[],
  ): Promise<Pick<Candidate, 'clusterId' | 'tenantId' | 'cluster'>[]>;
  /** Releases the claim. A concurrent pause wins. */
  abstract record(run: ClaimedFleetUpgrade, plan: FleetUpgradePlan, now: Date): Promise<void>;
}
