/** The objects with which MetalLB announces a cluster's service addresses by ARP. */
import { labelsAndTaintsOf, POOL_LABEL } from '../kubernetes/labels-and-taints';

const NAME = 'quorate';

const headOf = (kind: string): string => `apiVersion: metallb.io/v1beta1
kind: ${kind}
metadata:
  name: ${NAME}
  namespace: metallb-system`;

/** Null without an address or a pool, because MetalLB accepts neither list empty. */
export function metalLbObjects(addresses: readonly string[], pools: readonly string[]): string | null {
  if (addresses.length === 0 || pools.length === 0) {
    return null;
  }
  // Quoted, because a pool may have a name such as 1 or no.
  const values = new Set(pools.map((name) => JSON.stringify(labelsAndTaintsOf({ name }).labels[POOL_LABEL])));
  return `${headOf('IPAddressPool')}
spec:
  addresses:
${addresses.map((address) => `    - ${address}/32`).join('\n')}
---
${headOf('L2Advertisement')}
spec:
  ipAddressPools:
    - ${NAME}
  nodeSelectors:
    - matchExpressions:
        - key: ${POOL_LABEL}
          operator: In
          values:
${[...values].map((value) => `            - ${value}`).join('\n')}
`;
}
