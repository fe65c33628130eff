import { z } from 'zod';
import { isHeld, type LeaseRef } from '../../domain/kubernetes/leader-leases';
import { callKubernetes, type KubernetesTarget } from './kubernetes-call';
import { parseResponse } from './kubernetes-response';

const Lease = z.object({
  spec: z.object({
    holderIdentity: z.string().optional(),
    renewTime: z.string().optional(),
    leaseDurationSeconds: z.number().optional(),
  }),
});

/** Judges a lease by the API server's clock, which may differ from Quorate's. It is `unknown` if it cannot be read. */
export function readLease(
  target: KubernetesTarget,
  { namespace, name }: LeaseRef,
  deadline: number,
): Promise<'held' | 'expired' | 'unknown'> {
  const path = `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases/${name}`;
  return callKubernetes(target, { method: 'GET', path }, deadline)
    .then(({ body, date }) =>
      isHeld(parseResponse(Lease, body).spec, new Date(date ?? Date.now())) ? 'held' : 'expired',
    )
    .catch(() => 'unknown' as const);
}
