/** HAProxy on each node. It carries the agent's connections and the `kubernetes` Service to the control plane. */
import { serverEndpoint } from '../link/link-addresses';
import { KONNECTIVITY_ALPN, KONNECTIVITY_PORTS as PORTS } from './konnectivity';
import { MEMBER_SLOTS } from './member-routes';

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

/** The `hold` lines keep an address that came from the hosts file. */
const DEFAULTS = `resolvers node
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
  srvtcpka-cnt 6`;

const GLOBAL = `global
  maxconn 2000
  nbthread 1`;

const LISTEN_FOR_AGENT = `listen konnectivity
  bind 127.0.0.1:${PORTS.agentProxy}`;

/** IPv6 is served if the variable `IPV6` is set. */
const LISTEN_FOR_PODS = `listen kubernetes
  bind ${NODE_LOCAL_API.IPv4}:${PORTS.apiProxy} transparent
.if defined(IPV6)
  bind [${NODE_LOCAL_API.IPv6}]:${PORTS.apiProxy} transparent
.endif`;

const KUBE_PRISM = 'server kubeprism 127.0.0.1:7445 check';
const TUNNEL = `server siderolink ${serverEndpoint('kubernetes')} check`;
const gatewayAt = (address: string): string =>
  `server gateway ${address} backup resolvers node resolve-prefer ipv4 init-addr libc,none`;
const lastResort = (address: string | undefined): string =>
  address === undefined ? '' : `  ${gatewayAt(address)}\n`;

/** The config of clusters that have no direct routes yet. Any change to it would restart all their agents at once. */
export const indirectProxyConfig = ({ agents, pods }: GatewayRoutes): string => `${GLOBAL}
${DEFAULTS}
  default-server inter 5s rise 1 fall 2
${LISTEN_FOR_AGENT}
  ${TUNNEL}
${lastResort(agents)}${LISTEN_FOR_PODS}
  ${KUBE_PRISM}
  ${TUNNEL} backup
${lastResort(pods)}`;

/** The check verifies the cluster's CA, because a host at the worker's site may have a member's private address. */
const membersAt = (port: number): string =>
  `server-template member ${MEMBER_SLOTS} 0.0.0.0:${port} disabled check check-ssl verify required ca-file /config/ca.crt ` +
  'observe layer4 error-limit 1';

/** A frozen link or gateway still accepts connections, so the check shakes hands with a server behind it. */
const THROUGH_QUORATE = 'check-ssl verify none inter 10s';

/**
 * One config serves linked and direct nodes. Both listeners use the members while they are reachable. Pods' connections
 * leave KubePrism when a member becomes reachable, because KubePrism may have sent them through Quorate. An HAProxy
 * without Lua knows no members, and uses only the other routes. Pods' connections go to the members in turn: the one
 * with the fewest connections has often just restarted, and would get them all.
 */
export const proxyConfig = ({ agents, serverName, pods }: GatewayRoutes): string => `${GLOBAL}
.if feature(LUA)
.if version_atleast(3.1)
  tune.lua.bool-sample-conversion normal
.endif
  lua-load /config/routes.lua
.endif
${DEFAULTS}
  timeout check 5s
  option redispatch 1
  default-server inter 5s fastinter 1s downinter 2s rise 1 fall 3
${LISTEN_FOR_AGENT}
  default-server check-alpn ${KONNECTIVITY_ALPN},h2 on-marked-down shutdown-sessions
.if feature(LUA)
  use-server %[lua.agent_route] if TRUE
.endif
  ${membersAt(PORTS.server)}
  ${TUNNEL} backup ${THROUGH_QUORATE}
  ${gatewayAt(agents)} check ${THROUGH_QUORATE}${serverName === undefined ? '' : ` check-sni ${serverName}`}
${LISTEN_FOR_PODS}
  balance roundrobin
  ${membersAt(6443)} on-marked-up shutdown-backup-sessions
  ${KUBE_PRISM} backup
  ${TUNNEL} backup
${lastResort(pods)}`;
