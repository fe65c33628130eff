/** Reads a machine's addresses, gateways, resolvers, MTU and KubeSpan peers. */
import { z } from 'zod';
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import { parseAddress } from '../../../domain/shared/ip-address';
import { listResources, LONG_LIST_BYTES, parseSpec, readResource } from '../read-resource';
import type { TalosConnection } from '../connection/talos-connection';

/** A machine's owner chooses these values, so only valid addresses are kept, and not too many. */
const MAX_ADDRESSES = 64;
const validAddresses = (texts: readonly string[]): string[] =>
  [...new Set(texts.flatMap((text) => text.split('/', 1)))]
    .filter((address) => parseAddress(address) !== undefined)
    .slice(0, MAX_ADDRESSES);

const texts = z.array(z.string()).nullish();
const NodeAddress = z.object({ addresses: texts });
const Resolvers = z.object({ dnsServers: texts });
const Route = z.object({ gateway: z.string().default(''), outLinkName: z.string().optional() });
const Link = z.object({ mtu: z.int() });
const Peer = z.object({ label: z.string().max(253), state: z.string() });

/** A node with a CNI has thousands of routes, so the others are not parsed. Talos prints no destination as "". */
const isDefaultRoute = (yaml: string): boolean =>
  /^dst: (""|0\.0\.0\.0\/0|::\/0)$/m.test(yaml) && /^table: main$/m.test(yaml);

/** @param addresses `routed` in maintenance mode; the other list omits the cluster's pod and Service subnets. */
export async function readNetwork(
  connection: TalosConnection,
  deadline: number,
  addresses: 'routed' | 'routed-no-k8s' = 'routed-no-k8s',
): Promise<Pick<MachineFacts, 'network'>> {
  const read = (type: string, id: string): Promise<unknown> =>
    readResource(connection, ['network', `${type}.net.talos.dev`, id], deadline);
  const [own, resolvers, allRoutes] = await Promise.all([
    read('NodeAddresses', addresses),
    read('ResolverStatuses', 'resolvers'),
    listResources(connection, ['network', 'RouteStatuses.net.talos.dev'], deadline, LONG_LIST_BYTES),
  ]);
  const routes = allRoutes
    .filter(({ yaml }) => isDefaultRoute(yaml))
    .slice(0, MAX_ADDRESSES)
    .map(({ yaml }) => Route.parse(parseSpec(yaml)));
  const links = new Set(routes.flatMap(({ outLinkName }) => outLinkName ?? []));
  const mtus = await Promise.all(
    [...links].map(async (name) => Link.parse(await read('LinkStatuses', name)).mtu),
  );
  const servers = Resolvers.parse(resolvers).dnsServers ?? [];
  const network = {
    addresses: validAddresses(NodeAddress.parse(own).addresses ?? []),
    dependsOn: validAddresses([...routes.map(({ gateway }) => gateway), ...servers]),
    ...(mtus.length > 0 && { mtu: Math.min(...mtus) }),
  };
  return { network };
}

/** More than the machines of any cluster. */
const MAX_PEERS = 5_000;

export async function readPeersUp(
  connection: TalosConnection,
  deadline: number,
): Promise<Pick<MachineFacts, 'peersUp'>> {
  const found = await listResources(
    connection,
    ['kubespan', 'KubeSpanPeerStatuses.kubespan.talos.dev'],
    deadline,
    LONG_LIST_BYTES,
  );
  // Without the byte counters and times, a status rarely changes and its parsed form is cached.
  const peers = found
    .slice(0, MAX_PEERS)
    .map(({ yaml }) => Peer.parse(parseSpec(yaml.match(/^(?:label|state): .*\n?/gm)?.join('') ?? '')));
  return { peersUp: peers.flatMap(({ label, state }) => (state === 'up' ? [label] : [])).sort() };
}
