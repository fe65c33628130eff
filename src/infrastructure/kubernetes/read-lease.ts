import { z } from 'zod';
import { holderOf, isHeld, type LeaseFact, type LeaseRef } from '../../domain/kubernetes/leader-leases';
import { callKubernetes, type KubernetesTarget } from './kubernetes-call';
import { parseResponse } from './kubernetes-response';

/** A tenant can write any identity, and a probe stores it. */
const MAX_IDENTITY = 300;

const Lease = z.object({
  spec: z.object({
    holderIdentity: z.string().max(MAX_IDENTITY).optional(),
    renewTime: z.string().optional(),
    leaseDurationSeconds: z.number().optional(),
  }),
});

/** Judges a lease by the API server's clock, which may differ from Quorate's. Undefined if it cannot be read. */
export function readLease(
  target: KubernetesTarget,
  { namespace, name }: LeaseRef,
  deadline: number,
): Promise<{ readonly isHeld: boolean; readonly holder: LeaseFact } | undefined> {
  const path = `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases/${name}`;
  return callKubernetes(target, { method: 'GET', path }, deadline)
    .then(({ body, date }) => {
      const { spec } = parseResponse(Lease, body);
      return { isHeld: isHeld(spec, new Date(date ?? Date.now())), holder: holderOf(spec) };
    })
    .catch(() => undefined);
}
