import { lookup } from 'node:dns/promises';
import type { ConfigValues } from '../config/config';
import { publicHostsOf } from '../config/public-addresses';

/** Returns a function that resolves, once, the IPv4 addresses at which Quorate is reached. A name without one is left out. */
export function ownAddressesOf(values: ConfigValues): () => Promise<string[]> {
  let found: Promise<string[]> | undefined;
  const resolve = async (): Promise<string[]> => {
    const hosts = new Set(publicHostsOf(values).map(([, host]) => host));
    const answers = await Promise.all(
      [...hosts].map((host) => lookup(host, { all: true, family: 4 }).catch(() => [])),
    );
    return answers.flat().map(({ address }) => address);
  };
  return () => (found ??= resolve());
}
