import { overlaps, parseAddress, parsePrefix } from '../../domain/shared/ip-address';

/**
 * The caller's address, which Talos announces as a KubeSpan endpoint. Empty if it is unknown.
 * @param peer `host:port` of the connection.
 */
export function clientAddress(peer: string, forwardedFor: string, trustedProxies: readonly string[]): Buffer {
  const proxies = trustedProxies.flatMap((network) => parsePrefix(network) ?? []);
  const client = [...forwardedFor.split(','), peer.replace(/:\d+$/, '')]
    .map((hop) => parseAddress(hop.trim().replace(/^::ffff:(?=\d+\.)/, '')) ?? [])
    .findLast((bytes) => !proxies.some((proxy) => overlaps(proxy, { bytes, bits: 8 * bytes.length })));
  return Buffer.from(client ?? []);
}
