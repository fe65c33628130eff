import { LINK_NETWORK, LINK_PORTS, LINK_SERVER } from '../../domain/link/link-addresses';

/**
 * nftables rules that confine peers to the link's own services. Those services identify a machine by its source address,
 * so no other interface may carry tunnel addresses. Loading the rules replaces an earlier copy atomically.
 */
export const linkFirewall = (device: string): string => `
table inet ${device}
delete table inet ${device}
table inet ${device} {
  chain prerouting {
    type filter hook prerouting priority raw;
    iifname "${device}" ip6 daddr != ${LINK_SERVER} drop
    iifname != { "${device}", "lo" } ip6 saddr ${LINK_NETWORK} drop
    iifname != { "${device}", "lo" } ip6 daddr ${LINK_NETWORK} drop
  }
  chain input {
    type filter hook input priority filter;
    iifname "${device}" tcp dport { ${Object.values(LINK_PORTS).join(', ')} } accept
    iifname "${device}" ct state established,related accept
    iifname "${device}" drop
  }
  chain forward {
    type filter hook forward priority filter;
    iifname "${device}" drop
    oifname "${device}" drop
  }
}
`;
