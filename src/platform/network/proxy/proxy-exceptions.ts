/** The destinations that bypass a proxy, in the syntax of `NO_PROXY`. */
import { BlockList, isIP } from 'node:net';

/** A proxy would take these for its own host. */
const LOCAL = 'localhost,127.0.0.0/8,0.0.0.0,::1,::';

type Matcher = (host: string, port: number) => boolean;

const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIP(address) === 6 ? 'ipv6' : 'ipv4');

/** Returns undefined unless the entry is an address or a CIDR. */
function matchNetwork(entry: string): ((host: string) => boolean) | undefined {
  const [, address = '', length] = /^([^/]+)(?:\/(\d+))?$/.exec(entry) ?? [];
  const maxLength = isIP(address) === 6 ? 128 : 32;
  if (isIP(address) === 0 || Number(length ?? 0) > maxLength) {
    return undefined;
  }
  const network = new BlockList();
  network.addSubnet(address, Number(length ?? maxLength), familyOf(address));
  return (host) => isIP(host) !== 0 && network.check(host, familyOf(host));
}

/** `example.com`, `.example.com` and `*.example.com` all match that name and the names below it. */
function matchDomain(entry: string): (host: string) => boolean {
  const domain = entry.replace(/^\*?\.|\.$/g, '');
  return (host) => isIP(host) === 0 && (host === domain || host.endsWith(`.${domain}`));
}

function matchEntry(entry: string): Matcher {
  if (entry === '*') {
    return () => true;
  }
  const [, withoutPort = entry, onlyPort] = /^(\[.+\]|[^:]+):(\d+)$/.exec(entry) ?? [];
  const name = withoutPort.replace(/^\[|\]$/g, '');
  const matches = matchNetwork(name) ?? matchDomain(name);
  return (host, port) => (onlyPort === undefined || Number(onlyPort) === port) && matches(host);
}

/** Returns a test for a name or an address without brackets. Loopback always matches, and no name is resolved. */
export function matchExceptions(list: string): Matcher {
  const matchers = `${LOCAL},${list}`
    .toLowerCase()
    .split(/[\s,]+/)
    .filter((entry) => entry !== '')
    .map(matchEntry);
  return (host, port) => matchers.some((matches) => matches(host.toLowerCase().replace(/\.$/, ''), port));
}
