/** HTTP agents for tenant-supplied hosts. Each address is checked when dialed, because DNS may change. */
import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { isIP, type LookupFunction } from 'node:net';
import type { OpenNetworks } from './open-networks';

export type Resolve = (hostname: string) => Promise<LookupAddress[]>;

export interface AddressGuard {
  readonly networks: OpenNetworks;
  /** Builds the error for a host outside the networks. */
  readonly refuse: (host: string) => Error;
  /** Defaults to the system's resolver. */
  readonly resolve?: Resolve;
}

/** Throws if the URL's host is a refused IP address. Node dials those without a lookup. */
export function admitLiteralAddress(url: URL, { networks, refuse }: AddressGuard): void {
  const host = url.hostname.replace(/^\[|\]$/g, '');
  if (isIP(host) !== 0 && !networks.holds(host)) {
    throw refuse(host);
  }
}

/** Returns agents for requests to the URL's host. A refused IP address throws here, and a host name when it is dialed. */
export function guardedAgents(
  url: URL,
  guard: AddressGuard,
): { httpAgent: HttpAgent; httpsAgent: HttpsAgent } {
  admitLiteralAddress(url, guard);
  const { networks, refuse, resolve = (hostname) => lookup(hostname, { all: true }) } = guard;
  const guarded: LookupFunction = (hostname, options, done) => {
    resolve(hostname).then(
      (found) => {
        const [first] = found;
        if (first === undefined) {
          done(Object.assign(new Error(`${hostname} has no address`), { code: 'ENOTFOUND' }), '');
        } else if (!found.every(({ address }) => networks.holds(address))) {
          done(refuse(hostname), '');
        } else if (options.all === true) {
          done(null, found);
        } else {
          done(null, first.address, first.family);
        }
      },
      (error: unknown) => done(error as NodeJS.ErrnoException, ''),
    );
  };
  return { httpAgent: new HttpAgent({ lookup: guarded }), httpsAgent: new HttpsAgent({ lookup: guarded }) };
}
