import { BlockList, isIP } from 'node:net';
import { LINK_NETWORK } from '../../domain/link/link-addresses';

/** Private and cloud-internal ranges (Azure's has a public address), and ranges that map into them. */
const INSIDE =
  '168.63.129.16/32 ' +
  '0.0.0.0/8 10.0.0.0/8 100.64.0.0/10 127.0.0.0/8 169.254.0.0/16 172.16.0.0/12 192.0.0.0/24 192.168.0.0/16 198.18.0.0/15 ' +
  '224.0.0.0/4 240.0.0.0/4 ::/127 64:ff9b::/96 64:ff9b:1::/48 2002::/16 fc00::/7 fe80::/10 ff00::/8';

/** The tunnel network is never allowed, because it leads to the machines of every tenant. */
const TUNNEL = listOf([LINK_NETWORK]);
const NOT_PUBLIC = listOf(INSIDE.split(' '));

/** The addresses that tenants may make Quorate dial: the configured networks, or all public ones. */
export class OpenNetworks {
  private readonly listed: BlockList;
  private readonly allowsPublic: boolean;

  /** @param networks CIDRs such as `10.9.0.0/16`, or `public` (the default) for every public address. */
  constructor(networks: readonly string[]) {
    this.allowsPublic = networks.length === 0 || networks.includes('public');
    this.listed = listOf(networks.filter((network) => network !== 'public'));
  }

  /** Whether the address is allowed. Hostnames never are, because their addresses can change. */
  holds(address: string): boolean {
    const family = isIP(address);
    if (family === 6 && TUNNEL.check(address, 'ipv6')) {
      return false;
    }
    const type = family === 6 ? 'ipv6' : 'ipv4';
    return (
      family !== 0 &&
      (this.listed.check(address, type) || (this.allowsPublic && !NOT_PUBLIC.check(address, type)))
    );
  }
}

function listOf(networks: readonly string[]): BlockList {
  const list = new BlockList();
  for (const network of networks) {
    const [address = '', bits] = network.split('/');
    list.addSubnet(address, Number(bits), isIP(address) === 6 ? 'ipv6' : 'ipv4');
  }
  return list;
}
