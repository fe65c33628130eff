/** Turns QUEUE_URL into connection options. Errors never quote it, because it may hold passwords. */
import type { RedisOptions } from 'ioredis';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { ConfigError } from '../../platform/config/config';

/** A URL with a list of hosts is invalid, so the hosts are cut out before parsing. */
const PARTS = /^([a-z+]+:\/\/(?:[^/?]*@)?)([^/?]+)(.*)$/i;

export function redisOptions(queueUrl: string): RedisOptions {
  const [, before = '', hosts = '', after = ''] = PARTS.exec(queueUrl.trim()) ?? [];
  const urls = hosts
    .split(',')
    .map((host) => (URL.canParse(before + host + after) ? new URL(before + host + after) : invalid()));
  const [url = invalid()] = urls;
  const path = url.pathname.split('/').filter(Boolean).map(decodeURIComponent);
  const target = url.protocol.endsWith('+sentinel:')
    ? throughSentinels(url, urls, path.shift())
    : direct(url, urls);
  const db = Number(path[0] ?? 0);
  return {
    ...target,
    ...(url.username !== '' && { username: decodeURIComponent(url.username) }),
    ...(url.password !== '' && { password: decodeURIComponent(url.password) }),
    db: Number.isInteger(db) ? db : invalid(),
  };
}

function direct(url: URL, urls: readonly URL[]): RedisOptions {
  const address = urls.length === 1 ? addressOf(url, 6379) : invalid();
  const tls = tlsOf(url);
  return {
    ...address,
    ...(tls && { tls: { ...(isIP(address.host) === 0 && { servername: address.host }), ...tls } }),
  };
}

function throughSentinels(url: URL, urls: readonly URL[], name: string = invalid()): RedisOptions {
  const sentinelPassword = url.searchParams.get('sentinelPassword');
  const tls = tlsOf(url);
  return {
    name,
    sentinels: urls.map((one) => addressOf(one, 26_379)),
    failoverDetector: true,
    ...(sentinelPassword !== null && { sentinelPassword }),
    ...(tls && { tls, sentinelTLS: tls, enableTLSForSentinelMode: true }),
  };
}

const addressOf = ({ hostname, port }: URL, defaultPort: number): { host: string; port: number } => ({
  host: hostname.replace(/^\[|\]$/g, ''),
  port: Number(port || defaultPort),
});

function tlsOf({ protocol, searchParams }: URL): ConnectionOptions | undefined {
  const ca = searchParams.get('ca');
  const servername = searchParams.get('servername');
  return protocol.startsWith('rediss')
    ? { ...(ca !== null && { ca: readFileSync(ca, 'utf8') }), ...(servername !== null && { servername }) }
    : undefined;
}

function invalid(): never {
  throw new ConfigError(
    'QUEUE_URL must be redis[s]://HOST[:PORT][/DB] or redis[s]+sentinel://HOST[:PORT],.../MASTER[/DB].',
  );
}
