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

/** What a run looks at and writes, across tenants: it is theirs whose clusters are upgraded. */
export abstract class FleetUpgradeRunRepository {
  /** Living clusters whose control plane is the platform's, in an order that has nothing to do with whose they are. */
  abstract candidates(tenants: readonly string[]): Promise<Candidate[]>;
  /** Of replicas that look at the same time one gets it, until then. */
  abstract claim(now: Date, until: Date): Promise<ClaimedFleetUpgrade | undefined>;
  /** Whose clusters these are. */
  abstract locate(
    clusterIds: readonly string[],
  ): Promise<Pick<Candidate, 'clusterId' | 'tenantId' | 'cluster'>[]>;
  /** Gives the claim back. Whoever paused the run meanwhile has the last word. */
  abstract record(run: ClaimedFleetUpgrade, plan: FleetUpgradePlan, now: Date): Promise<void>;
}
