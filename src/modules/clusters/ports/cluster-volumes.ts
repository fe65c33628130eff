import type { MachineStorage } from '../../../domain/storage/local-volumes';
import type { OwnedClaim } from '../../../domain/storage/owned-claims';

/** Asks a cluster's Kubernetes API, so call it outside transactions. It reads across tenants: check access first. */
export abstract class ClusterVolumes {
  /** What the named machines hold now. Machines that cannot hold volumes are left out. */
  abstract read(clusterId: string, hostnames: readonly string[]): Promise<readonly MachineStorage[]>;
  /** Undefined if the Kubernetes API did not list them. */
  abstract listOwnedClaims(clusterId: string): Promise<readonly OwnedClaim[] | undefined>;
}
