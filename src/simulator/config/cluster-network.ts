import { isIPv4 } from 'node:net';
import type { ClusterSection } from './node-config';

export const podSubnets = ({ network }: ClusterSection): readonly string[] =>
  network?.podSubnets?.length ? network.podSubnets : ['10.244.0.0/16'];

export const serviceSubnets = ({ network }: ClusterSection): readonly string[] =>
  network?.serviceSubnets?.length ? network.serviceSubnets : ['10.96.0.0/12'];

/** The address `offset` places after the start of the subnet, within its last octet or group. */
export function addressIn(cidr: string, offset: number): string {
  const [base = ''] = cidr.split('/');
  const radix = isIPv4(base) ? 10 : 16;
  return base.replace(/[0-9a-f]*$/i, (last) => (parseInt(last || '0', radix) + offset).toString(radix));
}
