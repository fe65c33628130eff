import { randomBytes } from 'node:crypto';

const ALPHABET = 'abcdefghijklmnopqrstuvwxyz234567';

/** Generates the cluster's endpoint host before its first config. 80 random bits make it unique and unguessable. */
export function newEndpointHost(clusterDomain: string): string {
  const label = [...randomBytes(16)].map((byte) => ALPHABET.charAt(byte % 32)).join('');
  return `${label}.${clusterDomain}`;
}
