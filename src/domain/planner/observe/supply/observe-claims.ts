/** Which of a pool's workers hold claimed local volumes, according to the pool's latest listing. */
import { MOST_LISTING_FAILURES, type Claims } from '../../../clusters/turnover';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';

type Pools = Pick<ClusterSnapshot, 'sets'>;
type Member = Pick<MachineView, 'setId' | 'hostname'>;

export const claimsOf = ({ sets }: Pools, { setId }: Member): Claims | undefined =>
  sets.find(({ id }) => id === setId)?.turnover?.claims;

/** While the Kubernetes API keeps failing to list the volumes, any worker may have one. */
export function mayHoldClaims(pools: Pools, machine: Member): boolean {
  const { holders = [], failures = 0 } = claimsOf(pools, machine) ?? {};
  return holders.includes(machine.hostname) || failures >= MOST_LISTING_FAILURES;
}
