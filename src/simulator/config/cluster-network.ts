import { BlockList, isIP, isIPv4 } from 'node:net';
import type { ClusterSection } from './node-config';

export const podSubnets = ({ network }: ClusterSection): readonly string[] =>
  network?.podSubnets?.length ? network.podSubnets : ['10.244.0.0/16'];

export const serviceSubnets = ({ network }: ClusterSection): readonly string[] =>
  network?.serviceSubnets?.length ? network.serviceSubnets : ['10.96.0.0/12'];

/** Talos ignores a machine's addresses inside the pod and Service subnets. They may have a prefix length. */
export function outsideSubnets(addresses: readonly string[], cluster: ClusterSection): string[] {
  const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIPv4(address) ? 'ipv4' : 'ipv6');
  const subnets = new BlockList();
  for (const cidr of [...podSubnets(cluster), ...serviceSubnets(cluster)]) {
    const [base = '', bits] = cidr.split('/');
    if (isIP(base) !== 0) {
      subnets.addSubnet(base, Number(bits), familyOf(base));
    }
  }
  return addresses.filter((text) => {
    const [address = ''] = text.split('/');
    return !subnets.check(address, familyOf(address));
  });
}

/** The address `offset` places after the start of the subnet, within its last octet or group. */
export function addressIn(cidr: string, offset: number): string {
  const [base = ''] = cidr.split('/');
  const radix = isIPv4(base) ? 10 : 16;
  return base.replace(/[0-9a-f]*$/i, (last) => (parseInt(last || '0', radix) + offset).toString(radix));
}
