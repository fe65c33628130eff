/** HTTP agents for tenant-supplied hosts. Each address is checked when dialed, because DNS may change. */
import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { isIP, type LookupFunction } from 'node:net';
import type { OpenNetworks } from './open-networks';
import { hostOf, type HttpProxy } from './proxy/http-proxy';
import { tunnelingAgents, type Agents, type OpenTunnel } from './proxy/tunneling-agents';

export type Resolve = (hostname: string) => Promise<LookupAddress[]>;

export interface AddressGuard {
  readonly networks: OpenNetworks;
  /** Builds the error for a host outside the networks. */
  readonly refuse: (host: string) => Error;
  /** Defaults to the system's resolver. */
  readonly resolve?: Resolve;
  readonly proxy?: HttpProxy | undefined;
}

const MAX_TUNNEL_ATTEMPTS = 3;

/** Returns an IP address as it is. */
const lookUpAll: Resolve = (hostname) => lookup(hostname, { all: true });

/** Throws if the URL's host is a refused IP address. Node dials those without a lookup. */
export function admitLiteralAddress(url: URL, { networks, refuse }: AddressGuard): void {
  const host = hostOf(url);
  if (isIP(host) !== 0 && !networks.holds(host)) {
    throw refuse(host);
  }
}

/** Resolves a host name. Throws unless it has addresses, and all of them are allowed. */
async function admitName(
  hostname: string,
  guard: AddressGuard,
): Promise<[LookupAddress, ...LookupAddress[]]> {
  const { networks, refuse, resolve = lookUpAll } = guard;
  const [first, ...others] = await resolve(hostname);
  if (first === undefined) {
    throw Object.assign(new Error(`${hostname} has no address`), { code: 'ENOTFOUND' });
  }
  if (![first, ...others].every(({ address }) => networks.holds(address))) {
    throw refuse(hostname);
  }
  return [first, ...others];
}

/** The proxy gets a checked address and never the name, which it might resolve to another. */
const tunnelToCheckedAddress =
  (proxy: HttpProxy, guard: AddressGuard): OpenTunnel =>
  async (host, port) => {
    if (proxy.isBypassedFor(host, port)) {
      return undefined;
    }
    const found = await admitName(host, isIP(host) === 0 ? guard : { ...guard, resolve: lookUpAll });
    if (found.some(({ address }) => proxy.isBypassedFor(address, port))) {
      return undefined;
    }
    // IPv4 comes first, because many proxies have no IPv6 route.
    const addresses = found.toSorted((a, b) => a.family - b.family).slice(0, MAX_TUNNEL_ATTEMPTS);
    let failure: unknown;
    for (const { address } of addresses) {
      try {
        return await proxy.tunnel(address, port);
      } catch (error) {
        failure ??= error;
      }
    }
    throw failure;
  };

/** Returns agents for requests to the URL's host. A refused IP address throws here, and a host name when it is dialed. */
export function guardedAgents(url: URL, guard: AddressGuard): Agents {
  admitLiteralAddress(url, guard);
  const guarded: LookupFunction = (hostname, options, done) => {
    admitName(hostname, guard).then(
      (found) => (options.all === true ? done(null, found) : done(null, found[0].address, found[0].family)),
      (error: unknown) => done(error as NodeJS.ErrnoException, ''),
    );
  };
  return guard.proxy === undefined
    ? { httpAgent: new HttpAgent({ lookup: guarded }), httpsAgent: new HttpsAgent({ lookup: guarded }) }
    : tunnelingAgents(tunnelToCheckedAddress(guard.proxy, guard), { lookup: guarded });
}
