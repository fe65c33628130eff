import { isIPv6 } from 'node:net';
import { LINK_NETWORK, LINK_PORTS, LINK_SERVER } from '../../domain/link/link-addresses';
import type { Target } from '../../platform/network/machine-dialer';

/** The ports that machines reach from outside. Only the active replica may use them. */
export interface OutsidePorts {
  readonly wireGuard: number;
  readonly provision: Target;
}

/**
 * nftables rules that confine peers to the link's own services. Those services identify a machine by its source address,
 * so no other interface may carry tunnel addresses. Loading the rules replaces an earlier copy atomically.
 */
export const linkFirewall = (device: string, { wireGuard, provision }: OutsidePorts): string => `
table inet ${device}
delete table inet ${device}
table inet ${device} {
  set leased { type inet_service; flags timeout; }
  chain prerouting {
    type filter hook prerouting priority raw;
    iifname "${device}" ip6 daddr != ${LINK_SERVER} drop
    iifname != { "${device}", "lo" } ip6 saddr ${LINK_NETWORK} drop
    iifname != { "${device}", "lo" } ip6 daddr ${LINK_NETWORK} drop
  }
  chain input {
    type filter hook input priority filter;
    udp dport ${wireGuard} udp dport != @leased drop
    ${matchHost(provision.host)} tcp dport ${provision.port} tcp dport != @leased reject with tcp reset
    iifname "${device}" tcp dport { ${Object.values(LINK_PORTS).join(', ')} } accept
    iifname "${device}" ct state established,related accept
    iifname "${device}" drop
  }
  chain output {
    type filter hook output priority filter;
    udp sport ${wireGuard} udp sport != @leased drop
  }
  chain forward {
    type filter hook forward priority filter;
    iifname "${device}" drop
    oifname "${device}" drop
  }
}
`;

/** Opens the outside ports for a time. The kernel then closes them, even if the process is frozen or dead. */
export function leaseRules(device: string, { wireGuard, provision }: OutsidePorts, ms: number): string {
  const ports = [...new Set([wireGuard, provision.port])].map(
    (port) => `${port} timeout ${Math.floor(ms)}ms`,
  );
  const flush = `flush set inet ${device} leased\n`;
  // The kernel rounds a timeout down to its clock tick, and takes zero for none.
  return ms < 100 ? flush : `${flush}add element inet ${device} leased { ${ports.join(', ')} }\n`;
}

/** Another program may use the same port on another address of the host. */
const matchHost = (address: string): string =>
  address === '0.0.0.0' || address === '::' ? '' : `${isIPv6(address) ? 'ip6' : 'ip'} daddr ${address}`;
