import type { AskedVersions } from '../../domain/fleet/fleet-member';
import type { FleetUpgradePlan, FleetUpgradeView } from '../../domain/fleet/plan-fleet-upgrade';
import type { NewMember } from './fleet-upgrade.repository';

export interface Candidate extends NewMember, Required<AskedVersions> {
  readonly tenantId: string;
  /** The cluster name, without the tenant. */
  readonly cluster: string;
  /** An earlier upgrade of the cluster waits for its maintenance window. */
  readonly awaitsWindow: boolean;
}

export interface ClaimedFleetUpgrade extends FleetUpgradeView {
  readonly id: string;
  readonly by: string;
  readonly reason: string;
  /** The clusters whose tenants have not been told of the upgrade. */
  readonly unannounced: readonly string[];
}

export abstract class FleetUpgradeRunRepository {
  /** Lists running managed clusters, in an order independent of their tenant. */
  abstract candidates(tenants: readonly string[]): Promise<Candidate[]>;
  /** Claims an open fleet upgrade, other than those in `except`, until `until`. Only one of several replicas succeeds. */
  abstract claim(
    now: Date,
    until: Date,
    except?: readonly string[],
  ): Promise<ClaimedFleetUpgrade | undefined>;
  abstract locate(
    clusterIds: readonly string[],
  ): Promise<Pick<Candidate, 'clusterId' | 'tenantId' | 'cluster'>[]>;
  /** Recorded before the cluster's upgrade starts, so that it keeps its place in the stage after a crash. */
  abstract markBegun(id: string, clusterId: string, now: Date): Promise<void>;
  abstract markAnnounced(id: string, clusterIds: readonly string[]): Promise<void>;
  /**
   * Stores the progress, without overwriting a concurrent pause, and gives each cluster the platform config that goes
   * with its state. The claim ends now, or at `restUntil`.
   */
  abstract record(
    run: ClaimedFleetUpgrade,
    plan: FleetUpgradePlan,
    now: Date,
    restUntil?: Date,
  ): Promise<void>;
}
