import { ELECTED_COMPONENTS, leaseOf } from '../../../domain/kubernetes/leader-leases';
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import type { KubernetesTarget } from '../../kubernetes/kubernetes-call';
import { readLease } from '../../kubernetes/read-lease';
import type { OfferedPods } from './gather-components';

/** Reads the leases of the components that Talos runs with leader election, and lists those that are not known to be held. */
export async function findLeaderless(
  pods: OfferedPods,
  api: KubernetesTarget,
  deadline: number,
): Promise<Pick<MachineFacts, 'leaderless' | 'expiredLeases' | 'leases'>> {
  if (pods === undefined) {
    return { leaderless: ELECTED_COMPONENTS };
  }
  const elected = pods.flatMap(({ id, yaml, election }) => {
    const ref = ELECTED_COMPONENTS.includes(id) ? leaseOf(id, yaml, election) : undefined;
    return ref === undefined ? [] : { id, ref };
  });
  const found = await Promise.all(
    elected.map(async ({ id, ref }) => ({ id, lease: await readLease(api, ref, deadline) })),
  );
  const expiredLeases = found.flatMap(({ id, lease }) => (lease?.isHeld === false ? [id] : []));
  const holders = found.flatMap(({ id, lease }) =>
    lease === undefined ? [] : [[id, lease.holder] as const],
  );
  return {
    leaderless: found.flatMap(({ id, lease }) => (lease?.isHeld === true ? [] : [id])),
    ...(expiredLeases.length > 0 && { expiredLeases }),
    ...(holders.length > 0 && { leases: Object.fromEntries(holders) }),
  };
}
