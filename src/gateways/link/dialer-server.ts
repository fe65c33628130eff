/** The HTTP proxy through which other roles reach linked machines. CONNECT opens a stream; HEAD reports a tunnel's state. */
import { createServer, STATUS_CODES, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { ReplicaState } from '../../domain/link/link-lease';
import type { LinkPeers } from '../../modules/link/link-peers';
import type { DerivedKeys } from '../../platform/http/derived-keys';
import {
  DIALER_PURPOSE,
  LINK_STATE_HEADER,
  SOCKET_BUFFER_BYTES,
  splitEndpoint,
  type Target,
} from '../../platform/network/machine-dialer';
import { joinSockets } from '../kube/join-sockets';
import { listen, type Listener } from './listeners';
import { ACTIVE_PATH, answerState } from './replica-state';

const CONNECT_TIMEOUT_MS = 10_000;

export interface DialerOptions extends Target {
  /** The accepted keys; there are two during a key rotation. */
  readonly keys: readonly DerivedKeys[];
  readonly peers: Pick<LinkPeers, 'at' | 'stateOf'>;
  readonly state: () => ReplicaState;
  readonly dial: (target: Target, timeoutMs: number) => Promise<Socket>;
}

export function startDialerServer(options: DialerOptions): Promise<Listener> {
  const limits = { headersTimeout: 5_000, maxHeaderSize: 2048, highWaterMark: SOCKET_BUFFER_BYTES };
  const server = createServer(limits, (request, response) => {
    const host = (request.url ?? '').slice(1);
    const state = options.state();
    // A standby has no tunnels, and must not report them as down.
    if (request.url === ACTIVE_PATH || state !== 'active') {
      answerState(response, state);
    } else if (isAuthorized(options, request, host)) {
      response.writeHead(204, { [LINK_STATE_HEADER]: options.peers.stateOf(host) }).end();
    } else {
      response.writeHead(407).end();
    }
  });
  server.on(
    'connect',
    (request: IncomingMessage, client: Socket, head: Buffer) => void tunnel(options, request, client, head),
  );
  return listen(server, options);
}

async function tunnel(
  options: DialerOptions,
  request: IncomingMessage,
  client: Socket,
  head: Buffer,
): Promise<void> {
  // The HTTP server allows half-open sockets, so a hung machine would keep the tunnel open after its client has left.
  client.allowHalfOpen = false;
  const target = splitEndpoint(request.url ?? '');
  if (!isAuthorized(options, request, target.host)) {
    refuse(client, 407);
    return;
  }
  // Wait for the machine's identity token: if configured without one, it could not reconnect after installing.
  if (options.peers.at(target.host)?.identified !== true) {
    refuse(client, 404);
    return;
  }
  const machine = await options.dial(target, CONNECT_TIMEOUT_MS).catch(() => undefined);
  if (machine === undefined || client.destroyed) {
    machine?.destroy();
    refuse(client, 502);
    return;
  }
  client.write(statusLine(200));
  machine.write(head);
  joinSockets(client, machine);
}

const statusLine = (code: number): string => `HTTP/1.1 ${code} ${STATUS_CODES[code] ?? ''}\r\n\r\n`;

function refuse(client: Socket, code: number): void {
  client.end(statusLine(code), () => client.destroy());
}

function isAuthorized({ keys }: DialerOptions, { headers }: IncomingMessage, host: string): boolean {
  const basic = (headers['proxy-authorization'] ?? '').replace(/^Basic /, '');
  const [, password = ''] = Buffer.from(basic, 'base64').toString().split(':');
  return keys.some((key) => key.macFits(DIALER_PURPOSE, host, password));
}
