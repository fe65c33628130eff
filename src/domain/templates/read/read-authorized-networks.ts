/** `features.authorizedNetworks` of the Cluster document. */
import { MAX_AUTHORIZED_NETWORKS, parseNetwork } from '../../network/authorized-networks';
import { masked, printPrefix } from '../../network/network-size';
import type { Prefix } from '../../shared/ip-address';
import { readText, type Fields } from '../../yaml/fields';
import type { Fault } from '../../yaml/report';

const KEY = 'authorizedNetworks';
const REMEDY = 'Remove the field to admit every address, or list the networks of your clients.';

export function readAuthorizedNetworks(fields: Fields): string[] | undefined {
  if (fields.isBlank(KEY)) {
    // `refuseSlips` makes this an error, unless the cluster admits every address already.
    fields.warn(KEY, 'NETWORK_COUNT', 'This key lists no networks, which would admit every address.', REMEDY);
  }
  const items = fields.list(KEY);
  // An empty list could mean everyone or no one.
  if (items?.length === 0 || (items?.length ?? 0) > MAX_AUTHORIZED_NETWORKS) {
    fields.refuse(
      KEY,
      'NETWORK_COUNT',
      `The list must have 1 to ${MAX_AUTHORIZED_NETWORKS} networks.`,
      REMEDY,
    );
    return undefined;
  }
  const networks = items?.flatMap((item) => {
    const text = readText(item, fields.report);
    if (text === undefined) {
      return [];
    }
    const network = parseNetwork(text);
    const surprise = network && explainNetwork(text, network);
    if (network === undefined) {
      fields.report.refuse(item.node.at, {
        path: item.path,
        code: 'NETWORK_INVALID',
        reason: 'This is not an IP address or a CIDR.',
        remedy: 'Write it like 192.0.2.7, 192.0.2.0/24 or 2001:db8::/32.',
      });
    } else if (surprise !== undefined) {
      fields.report.warn(item.node.at, { path: item.path, ...surprise });
    }
    return [text];
  });
  return networks && [...new Set(networks)];
}

/** Says what an entry admits, if its prefix length may be cut off or missing. */
function explainNetwork(text: string, network: Prefix): Omit<Fault, 'path'> | undefined {
  const { bytes, bits } = network;
  const length = 8 * bytes.length;
  const family = bytes.length === 4 ? 'IPv4' : 'IPv6';
  const size =
    length === 32 ? `${(2 ** (32 - bits)).toLocaleString('en-US')} addresses` : `2^${128 - bits} addresses`;
  const admitted = bits === 0 ? `every ${family} address` : size;
  const result = masked(network);
  if (result.bytes.join() !== bytes.join()) {
    return {
      code: 'NETWORK_HOST_BITS',
      reason: `${text} means the network ${printPrefix(result)}, which admits ${admitted}.`,
      remedy: `Write ${text.replace(/\/.*/, '')} for one address, or ${printPrefix(result)} if you mean that network.`,
    };
  }
  // No organization has more than a /8 or an IPv6 /16, apart from the private and link-local IPv6 ranges.
  if (length === 32 ? bits < 8 : bits < 16 && (bytes[0] ?? 0) < 0xfc) {
    return {
      code: 'NETWORK_WIDE',
      reason: `${text} admits ${admitted}.`,
      remedy: 'Check the prefix length. A longer one, such as /24, admits fewer addresses.',
    };
  }
  return !text.includes('/') && bytes.slice(length === 32 ? -1 : -8).every((byte) => byte === 0)
    ? {
        code: 'NETWORK_ONE_ADDRESS',
        reason: `${text} has no prefix length, so it admits only that one address.`,
        remedy: `Write ${text}/${length === 32 ? 24 : 64} for a network, or ${text}/${length} for one address.`,
      }
    : undefined;
}
