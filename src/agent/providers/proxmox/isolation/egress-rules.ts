/** The rules of strict isolation, which keep a machine from the operator's private networks. */
import { lookup } from 'node:dns/promises';
import { BlockList } from 'node:net';
import type { Isolation, PlatformEndpoint } from '../../../sdk/infra-provider';
import type { ProxmoxOptions } from '../proxmox-options';
import { CLUSTER_SET, KUBESPAN_PORT, type FirewallRule } from './firewall-rules';

/** Private, carrier-grade NAT and link-local addresses. */
const PRIVATE_NETWORKS = ['10.0.0.0/8', '100.64.0.0/10', '169.254.0.0/16', '172.16.0.0/12', '192.168.0.0/16'];
/** Multicast and broadcast addresses, at which every device of the machine's subnet can be reached too. */
const GROUP_ADDRESSES = '224.0.0.0/3';

const PRIVATE = new BlockList();
for (const [address = '', bits] of PRIVATE_NETWORKS.map((network) => network.split('/'))) {
  PRIVATE.addSubnet(address, Number(bits));
}

/** Returns a host's IPv4 addresses. */
export type Resolve = (host: string) => Promise<readonly string[]>;

const resolveHost: Resolve = async (host) =>
  (await lookup(host, { family: 4, all: true })).map(({ address }) => address);

export interface EgressPlan {
  /** The names that did not resolve. */
  readonly unresolved: readonly string[];
  /** The last rules of a VM. It reads those that the VM has only if something is unknown. */
  readonly rulesFor: (stored: () => Promise<readonly FirewallRule[]>) => Promise<readonly FirewallRule[]>;
}

const allow = (match: Pick<FirewallRule, 'dest' | 'proto' | 'dport'>): FirewallRule => ({
  type: 'out',
  action: 'ACCEPT',
  ...match,
});

const FIRST_RULE = allow({ dest: `+guest/${CLUSTER_SET}` });

const portsOf = ({ firstPort, lastPort }: PlatformEndpoint): string =>
  firstPort === lastPort ? String(firstPort) : `${firstPort}:${lastPort}`;

function egressOf(stored: readonly FirewallRule[]): FirewallRule[] {
  const outgoing = stored.filter(({ type }) => type === 'out');
  const first = outgoing.findIndex(
    ({ action, dest }) => action === FIRST_RULE.action && dest === FIRST_RULE.dest,
  );
  return first < 0 ? [] : outgoing.slice(first);
}

export class SiteEgress {
  /** Undefined until the server has answered. */
  isolation: Isolation | undefined;

  constructor(
    private readonly options: ProxmoxOptions,
    private readonly resolve: Resolve = resolveHost,
  ) {}

  /** What is unknown stays as each VM has it, so that neither Quorate's outage nor that of DNS opens or cuts anything. */
  async plan(): Promise<EgressPlan> {
    const { isolation } = this;
    if (isolation === undefined) {
      return { unresolved: [], rulesFor: async (stored) => egressOf(await stored()) };
    }
    if (!isolation.isStrict) {
      return { unresolved: [], rulesFor: () => Promise.resolve([]) };
    }
    const hosts = [...new Set(isolation.endpoints.map(({ host }) => host))];
    const answers = await Promise.all(hosts.map((host) => this.resolve(host).catch(() => undefined)));
    const addressesOf = ({ host }: PlatformEndpoint): readonly string[] | undefined =>
      answers[hosts.indexOf(host)];
    const unknown = isolation.endpoints.filter((endpoint) => addressesOf(endpoint) === undefined);
    const known = isolation.endpoints.flatMap((endpoint) =>
      (addressesOf(endpoint) ?? [])
        .filter((address) => PRIVATE.check(address))
        .map((dest) => allow({ dest, proto: endpoint.protocol, dport: portsOf(endpoint) })),
    );
    const isOfUnknown = ({ proto, dport }: FirewallRule): boolean =>
      unknown.some((endpoint) => endpoint.protocol === proto && portsOf(endpoint) === dport);
    return {
      unresolved: hosts.filter((_, index) => answers[index] === undefined),
      rulesFor: async (stored) => {
        const kept = unknown.length === 0 ? [] : egressOf(await stored()).filter(isOfUnknown);
        return this.strictRules([...known, ...kept]);
      },
    };
  }

  private strictRules(toPlatform: readonly FirewallRule[]): FirewallRule[] {
    const { nameservers, serviceRange, egressCidrs } = this.options;
    // DNS answers come in any order, and a changed order would rewrite the firewall.
    const byKey = new Map(toPlatform.map((rule) => [`${rule.dest} ${rule.proto} ${rule.dport}`, rule]));
    const services = [...new Set([serviceRange[0], serviceRange.at(-1)])].join('-');
    return [
      FIRST_RULE,
      allow({ proto: 'udp', dport: KUBESPAN_PORT }),
      ...nameservers.flatMap((dest) => ['udp', 'tcp'].map((proto) => allow({ dest, proto, dport: '53' }))),
      ...[...byKey].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, rule]) => rule),
      ...(serviceRange.length === 0 ? [] : [allow({ dest: services })]),
      ...egressCidrs.map((dest) => allow({ dest })),
      ...[...PRIVATE_NETWORKS, GROUP_ADDRESSES].map((dest) => ({ type: 'out', action: 'DROP', dest })),
    ];
  }
}
