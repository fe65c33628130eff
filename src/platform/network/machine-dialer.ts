/**
 * Opens every connection to a machine: directly, or for a tunnel address through the link role's HTTP CONNECT proxy.
 * Like any proxy setting, the link dialer applies to the whole process.
 */
import { once } from 'node:events';
import { request, type ClientRequest, type IncomingMessage } from 'node:http';
import { connect, type Socket } from 'node:net';
import { isLinked } from '../../domain/link/link-addresses';
import { LINK_STATES, type ObservedLink } from '../../domain/link/link-state';
import { drillMode } from '../drill-mode';
import { DerivedKeys } from '../http/derived-keys';

export const DIALER_PURPOSE = 'link-dialer';
export const LINK_STATE_HEADER = 'quorate-link-state';
const STATE_TIMEOUT_MS = 2_000;
/** The default buffer is smaller than one socket read, which stalls a pipe. */
export const SOCKET_BUFFER_BYTES = 256 * 1024;

export interface Target {
  readonly host: string;
  readonly port: number;
}

export interface LinkProxy {
  /** The proxy's host:port. */
  readonly address: string;
  /** The proxy's user:password, valid for one machine. */
  readonly credentials: string;
}

let dialer: { readonly address: string; readonly keys: DerivedKeys } | undefined;

/** Without LINK_URL, this process does not dial linked machines, because its configs would omit their link. */
export function useLinkDialer(settings: {
  readonly LINK_URL: string | undefined;
  readonly LINK_DIALER_ADDRESS: string;
  readonly SECRETS_KEY: string;
}): void {
  dialer =
    settings.LINK_URL === undefined
      ? undefined
      : { address: settings.LINK_DIALER_ADDRESS, keys: new DerivedKeys(settings.SECRETS_KEY) };
}

/** Returns the link proxy for a host; undefined if it is dialed directly. */
export function linkProxyFor(host: string): LinkProxy | undefined {
  return dialer === undefined || !isLinked(host)
    ? undefined
    : { address: dialer.address, credentials: `quorate:${dialer.keys.mac(DIALER_PURPOSE, host)}` };
}

/** Splits host:port, and removes the brackets of an IPv6 literal. */
export function splitEndpoint(endpoint: string): Target {
  const at = endpoint.lastIndexOf(':');
  return { host: endpoint.slice(0, at).replace(/^\[(.*)\]$/, '$1'), port: Number(endpoint.slice(at + 1)) };
}

export async function dialMachine({ host, port }: Target, timeoutMs: number): Promise<Socket> {
  const proxy = linkProxyFor(host);
  if (proxy === undefined) {
    return dialDirectly({ host, port }, timeoutMs);
  }
  const call = askProxy(proxy, 'CONNECT', `[${host}]:${port}`);
  const [{ statusCode }, socket, head] = (await eventWithin(call, 'connect', timeoutMs)) as [
    IncomingMessage,
    Socket,
    Buffer,
  ];
  socket.on('error', () => socket.destroy());
  if (statusCode !== 200) {
    socket.destroy();
    throw new Error(`the link dialer answered ${String(statusCode)}`);
  }
  socket.unshift(head);
  return socket.setNoDelay(true);
}

export async function dialDirectly({ host, port }: Target, timeoutMs: number): Promise<Socket> {
  drillMode.refuse('contact a machine');
  const options = { host, port, noDelay: true, highWaterMark: SOCKET_BUFFER_BYTES };
  const socket = connect(options);
  await eventWithin(socket, 'connect', timeoutMs);
  return socket;
}

/** The state of a machine's tunnel, or undefined if it has none. Never throws. */
export async function observeLink(host: string): Promise<ObservedLink | undefined> {
  const proxy = linkProxyFor(host);
  if (proxy === undefined) {
    return isLinked(host) ? 'Unknown' : undefined;
  }
  try {
    const [response] = (await eventWithin(
      askProxy(proxy, 'HEAD', `/${host}`),
      'response',
      STATE_TIMEOUT_MS,
    )) as [IncomingMessage];
    return LINK_STATES.find((state) => state === response.resume().headers[LINK_STATE_HEADER]) ?? 'Unknown';
  } catch {
    return 'Unknown';
  }
}

function askProxy({ address, credentials }: LinkProxy, method: string, path: string): ClientRequest {
  drillMode.refuse('contact a machine');
  const headers = { 'proxy-authorization': `Basic ${Buffer.from(credentials).toString('base64')}` };
  return request({ ...splitEndpoint(address), method, path, headers, agent: false }).end();
}

function eventWithin(source: Socket | ClientRequest, event: string, timeoutMs: number): Promise<unknown[]> {
  const timer = setTimeout(() => source.destroy(new Error('connection timed out')), Math.max(1, timeoutMs));
  source.on('error', () => source.destroy());
  return once(source, event).finally(() => clearTimeout(timer));
}
