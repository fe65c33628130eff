/**
 * The network that a machine reports. It listens on loopback, which Talos leaves out, so it has addresses only if the
 * request that created it named some. No packet uses them.
 */
import { outsideSubnets } from '../../config/cluster-network';
import type { Machine } from '../machine-environment';
import type { ResourceType, ResourceView } from './resource-definitions';

const LINK = 'eth0';

function hasKubeSpan({ config }: Machine): boolean {
  return (
    config?.machine.network?.kubespan?.enabled === true ||
    config?.documents.some(({ kind }) => kind === 'KubeSpanConfig') === true
  );
}

/** A pair of machines has a path unless both are behind a NAT, and not the same one. */
function peerStatuses(machine: Machine): ResourceView[] {
  const { world, config, record } = machine;
  if (config === undefined || !hasKubeSpan(machine)) {
    return [];
  }
  return world.peers(config, machine).map((peer) => {
    const nats = new Set([record.network?.nat, peer.record.network?.nat]);
    const isCut = world.partition?.separates(record.site, peer.record.site) === true;
    const isUp = peer.isReachableByPeers && !isCut && (nats.size === 1 || nats.has(undefined));
    return { id: peer.record.machineId, spec: { label: peer.hostname, state: isUp ? 'up' : 'down' } };
  });
}

const network = (view: (machine: Machine) => ResourceView[]): ResourceType => ({
  namespace: 'network',
  view: async (machine) => view(machine),
});

export const NETWORK_RESOURCES: Readonly<Record<string, ResourceType>> = {
  'NodeAddresses.net.talos.dev': network(({ record, config }) => {
    const addresses = record.network?.addresses ?? [];
    const usable = config && {
      id: 'routed-no-k8s',
      spec: { addresses: outsideSubnets(addresses, config.cluster) },
    };
    return [{ id: 'routed', spec: { addresses } }, ...(usable ? [usable] : [])];
  }),
  'ResolverStatuses.net.talos.dev': network(({ record }) => [
    { id: 'resolvers', spec: { dnsServers: record.network?.resolvers ?? [] } },
  ]),
  'RouteStatuses.net.talos.dev': network(({ record }) => {
    const gateway = record.network?.gateway ?? '';
    return [{ id: `inet4/${gateway}//1024`, spec: { dst: '', gateway, outLinkName: LINK, table: 'main' } }];
  }),
  'LinkStatuses.net.talos.dev': network(({ record }) => [
    { id: LINK, spec: { mtu: record.network?.mtu ?? 1500 } },
  ]),
  'KubeSpanPeerStatuses.kubespan.talos.dev': {
    namespace: 'kubespan',
    columns: { Label: '{.label}', State: '{.state}' },
    view: async (machine) => peerStatuses(machine),
  },
};
