/** Compares a machine's network with the subnets of its config. */
import { listNetworks, networkOf } from '../../../network/configured-networks';
import { findOverlap, type Overlap } from '../../../network/subnet-overlap';
import { oncePer } from '../../../shared/once-per';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';

const networksOf = oncePer(({ cluster }: ClusterSnapshot) => listNetworks(cluster.spec));

export function subnetOverlapOf(
  snapshot: ClusterSnapshot,
  { id, setId, facts }: MachineView,
): Overlap | undefined {
  const { addresses = [], dependsOn = [] } = facts?.network ?? {};
  if (addresses.length + dependsOn.length === 0) {
    return undefined;
  }
  const set = snapshot.sets.find((one) => one.id === setId);
  return findOverlap({ addresses, dependsOn }, networkOf(networksOf(snapshot), set?.name, id));
}
