/** HTTP agents for tenant-supplied hosts. Each address is checked when dialed, because DNS may change. */
import { lookup, type LookupAddress } from 'node:dns';
import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import type { LookupFunction } from 'node:net';
import { DomainError } from '../../domain/shared/errors';
import type { OpenNetworks } from '../../platform/network/open-networks';

export const refusedAddress = (host: string): DomainError =>
  new DomainError('refused', 'BUCKET_REFUSED', `${host} is outside the networks allowed for tenant buckets`);

export function guardedAgents(networks: OpenNetworks): { httpAgent: HttpAgent; httpsAgent: HttpsAgent } {
  const guarded: LookupFunction = (hostname, options, done) => {
    lookup(hostname, { ...options, all: true }, (error, found: LookupAddress[]) => {
      if (error !== null) {
        done(error, '');
        return;
      }
      const [first] = found;
      if (first === undefined) {
        done(new Error(`${hostname} has no address`), '');
      } else if (!found.every(({ address }) => networks.holds(address))) {
        done(refusedAddress(hostname), '');
      } else if (options.all === true) {
        done(null, found);
      } else {
        done(null, first.address, first.family);
      }
    });
  };
  return { httpAgent: new HttpAgent({ lookup: guarded }), httpsAgent: new HttpsAgent({ lookup: guarded }) };
}
