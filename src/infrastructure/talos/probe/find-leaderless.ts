import { ELECTED_COMPONENTS, leaseOf } from '../../../domain/kubernetes/leader-leases';
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import type { KubernetesTarget } from '../../kubernetes/kubernetes-call';
import { readLease } from '../../kubernetes/read-lease';
import type { OfferedPods } from './gather-components';

/** Lists the components that Talos runs with leader election, and whose lease is not known to be held. */
export async function findLeaderless(
  pods: OfferedPods,
  api: KubernetesTarget,
  deadline: number,
): Promise<Pick<MachineFacts, 'leaderless' | 'expiredLeases'>> {
  if (pods === undefined) {
    return { leaderless: ELECTED_COMPONENTS };
  }
  const found = await Promise.all(
    pods.map(async ({ id, yaml }) => {
      const lease = ELECTED_COMPONENTS.includes(id) ? leaseOf(id, yaml) : undefined;
      return { id, state: lease === undefined ? 'held' : await readLease(api, lease, deadline) };
    }),
  );
  const expiredLeases = found.flatMap(({ id, state }) => (state === 'expired' ? [id] : []));
  return {
    leaderless: found.flatMap(({ id, state }) => (state === 'held' ? [] : [id])),
    ...(expiredLeases.length > 0 && { expiredLeases }),
  };
}
