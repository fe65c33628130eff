import { randomBytes } from 'node:crypto';

const ALPHABET = 'abcdefghijklmnopqrstuvwxyz234567';

/** Chosen before the first config, because certificates include it. 80 random bits make it unique and unguessable. */
export function newEndpointHost(clusterDomain: string): string {
  const label = [...randomBytes(16)].map((byte) => ALPHABET.charAt(byte % 32)).join('');
  return `${label}.${clusterDomain}`;
}
