/** HAProxy on each node. It carries the agent's connections and the `kubernetes` Service to the control plane. */
import { serverEndpoint } from '../link/link-addresses';
import { KONNECTIVITY_PORTS as PORTS } from './konnectivity';

/** The endpoints of the `kubernetes` Service, local to every node. Kubernetes refuses loopback and link-local ones. */
export const NODE_LOCAL_API = { IPv4: '240.81.0.1', IPv6: 'fd71:756f:7261:7405::1' } as const;

/** How a node without a tunnel reaches the gateway. */
export interface GatewayRoutes {
  /** host:port for the agent. */
  readonly agents: string;
  /** The name that the agent sends as SNI, if that port is shared by all clusters. */
  readonly serverName?: string;
  /** host:port for the `kubernetes` Service when KubePrism does not answer. Pods send no SNI, so it is the cluster's own. */
  readonly pods?: string;
}

/** A shell test. The file holds 1 if a sysctl turned IPv6 off, and is missing if a kernel argument did. */
export const HAS_IPV6 = 'grep -qsx 0 /proc/sys/net/ipv6/conf/lo/disable_ipv6';

/**
 * Adds local routes, not interface addresses, which Talos would announce to KubeSpan as node addresses. BusyBox
 * defaults to the main table, which gives no source addresses once KubeSpan has added its policy rule.
 */
export const ADD_ROUTES = `ip route replace local ${NODE_LOCAL_API.IPv4}/32 dev lo table local
if ${HAS_IPV6}; then ip -6 route replace local ${NODE_LOCAL_API.IPv6}/128 dev lo table local; fi
`;

/**
 * One config serves linked and direct nodes: the first healthy server is used, and the gateway is the last resort.
 * The `hold` lines keep an address that came from the hosts file. IPv6 is served if the variable `IPV6` is set.
 */
export function haproxyConfig({ agents, pods }: GatewayRoutes): string {
  const tunnel = `server siderolink ${serverEndpoint('kubernetes')} check`;
  const lastResort = (gateway: string): string =>
    `  server gateway ${gateway} backup resolvers node resolve-prefer ipv4 init-addr libc,none\n`;
  return `global
  maxconn 2000
  nbthread 1
resolvers node
  parse-resolv-conf
  timeout resolve 30s
${['nx', 'other', 'refused', 'timeout'].map((failure) => `  hold ${failure} 24d`).join('\n')}
defaults
  mode tcp
  timeout connect 5s
  timeout client 24h
  timeout server 24h
  timeout client-fin 30s
  timeout server-fin 30s
  option tcpka
  srvtcpka-idle 10s
  srvtcpka-intvl 5s
  srvtcpka-cnt 6
  default-server inter 5s rise 1 fall 2
listen konnectivity
  bind 127.0.0.1:${PORTS.agentProxy}
  ${tunnel}
${lastResort(agents)}listen kubernetes
  bind ${NODE_LOCAL_API.IPv4}:${PORTS.apiProxy} transparent
.if defined(IPV6)
  bind [${NODE_LOCAL_API.IPv6}]:${PORTS.apiProxy} transparent
.endif
  server kubeprism 127.0.0.1:7445 check
  ${tunnel} backup
${pods === undefined ? '' : lastResort(pods)}`;
}
