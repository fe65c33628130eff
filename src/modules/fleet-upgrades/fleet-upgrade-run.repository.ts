import type {
  AskedVersions,
  FleetUpgradePlan,
  FleetUpgradeView,
} from '../../domain/fleet/plan-fleet-upgrade';
import type { NewMember } from './fleet-upgrade.repository';

export interface Candidate extends NewMember, Required<AskedVersions> {
  readonly tenantId: string;
  /** The cluster name, without the tenant. */
  readonly cluster: string;
}

export interface ClaimedFleetUpgrade extends FleetUpgradeView {
  readonly id: string;
  readonly by: string;
  readonly reason: string;
}

export abstract class FleetUpgradeRunRepository {
  /** Lists running managed clusters, in an order independent of their tenant. */
  abstract candidates(tenants: readonly string[]): Promise<Candidate[]>;
  /** Claims a fleet upgrade until `until`. Only one of several concurrent replicas succeeds. */
  abstract claim(now: Date, until: Date): Promise<ClaimedFleetUpgrade | undefined>;
  abstract locate(
    clusterIds: readonly string[],
  ): Promise<Pick<Candidate, 'clusterId' | 'tenantId' | 'cluster'>[]>;
  /** Stores the progress and releases the claim, without overwriting a concurrent pause. */
  abstract record(run: ClaimedFleetUpgrade, plan: FleetUpgradePlan, now: Date): Promise<void>;
}
