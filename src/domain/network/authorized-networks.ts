/** The client addresses from which the gateway passes connections to a cluster's API servers. */
import type { Violation } from '../shared/errors';
import { overlaps, parseAddress, parsePrefix, type Prefix } from '../shared/ip-address';
import { covers } from './network-size';

const PATH = 'Cluster.features.authorizedNetworks';
export const MAX_AUTHORIZED_NETWORKS = 250;

const IPV4_MAPPED = { bytes: [...Array<number>(10).fill(0), 255, 255, 0, 0, 0, 0], bits: 96 };

/** Reads a CIDR or a single address. A dual-stack listener reports IPv4 clients as IPv4-mapped, so those become IPv4. */
export function parseNetwork(text: string): Prefix | undefined {
  const bytes = parseAddress(text);
  const prefix = bytes === undefined ? parsePrefix(text) : { bytes, bits: 8 * bytes.length };
  return prefix !== undefined && prefix.bits >= IPV4_MAPPED.bits && overlaps(prefix, IPV4_MAPPED)
    ? { bytes: prefix.bytes.slice(12), bits: prefix.bits - IPV4_MAPPED.bits }
    : prefix;
}

export const parseNetworks = (texts: readonly string[]): Prefix[] =>
  texts.flatMap((text) => parseNetwork(text) ?? []);

export function isInNetworks(address: string, networks: readonly Prefix[]): boolean {
  const client = parseNetwork(address);
  return client !== undefined && networks.some((network) => overlaps(network, client));
}

const EVERY_ADDRESS = ['0.0.0.0/0', '::/0'];

/** The networks of `after` with an address that `before` does not admit. Without a list, every address is admitted. */
export function addedNetworks(
  before: readonly string[] = EVERY_ADDRESS,
  after: readonly string[] = EVERY_ADDRESS,
): string[] {
  const admitted = parseNetworks(before);
  return after.filter((text) => parseNetworks([text]).some((network) => !covers(admitted, network)));
}

/** Warns if a change of the list leaves out the address from which it is requested. */
export function warnOfLockout(
  before: readonly string[] | undefined,
  after: readonly string[] | undefined,
  caller: string | undefined,
  machineAddresses: readonly string[] = [],
): Violation[] {
  if (
    caller === undefined ||
    after === undefined ||
    after.join() === before?.join() ||
    isInNetworks(caller, parseNetworks([...after, ...machineAddresses]))
  ) {
    return [];
  }
  const address = caller.replace(/^::ffff:(?=.*\.)/, '');
  // The gateway admits a cluster's own machines, and simulated ones share the loopback address with their user.
  const effect = /^(?:127\.|::1$)/.test(address)
    ? 'kubectl reaches the cluster from it only if a machine of the cluster has that address, as simulated ones do'
    : 'kubectl will not reach the cluster from it';
  return [
    {
      path: PATH,
      code: 'CALLER_NOT_AUTHORIZED',
      reason: `Your address, ${address}, is not in these networks, so ${effect}.`,
      remedy:
        'Add your network to the list, unless you intend this. You can still change the template from here.',
    },
  ];
}
