/** Agents for node:http and node:https whose connections may run through a proxy. */
import { Agent as HttpAgent, type AgentOptions, type ClientRequestArgs } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { HttpProxy } from './http-proxy';

export interface Agents {
  readonly httpAgent: HttpAgent;
  readonly httpsAgent: HttpsAgent;
}

/** Returns a tunnel to the destination, or undefined for a direct connection. */
export type OpenTunnel = (host: string, port: number) => Promise<Socket | undefined>;

type Connect = (options: ClientRequestArgs & { socket?: Socket }) => Duplex;

/** TLS runs inside the tunnel with the request's own options, so its name and its CAs are checked as without a proxy. */
function withTunnels<T extends HttpAgent>(agent: T, open: OpenTunnel): T {
  const connect = (agent as unknown as { createConnection: Connect }).createConnection.bind(agent);
  const connectThrough = async (options: ClientRequestArgs): Promise<Duplex> => {
    const socket = await open(options.host ?? 'localhost', Number(options.port));
    if (socket === undefined) {
      return connect(options);
    }
    return agent instanceof HttpsAgent ? connect({ ...options, socket }) : socket;
  };
  return Object.assign(agent, {
    createConnection(options: ClientRequestArgs, done: (error: unknown, socket?: Duplex) => void): void {
      connectThrough(options).then((socket) => done(null, socket), done);
    },
  });
}

export const tunnelingAgents = (open: OpenTunnel, options: AgentOptions): Agents => ({
  httpAgent: withTunnels(new HttpAgent(options), open),
  httpsAgent: withTunnels(new HttpsAgent(options), open),
});

/** Lets the proxy resolve the name. A tenant's host needs `guardedAgents` instead. */
export const proxyAgents = (proxy: HttpProxy, options: AgentOptions = {}): Agents =>
  tunnelingAgents(
    async (host, port) => (proxy.isBypassedFor(host, port) ? undefined : proxy.tunnel(host, port)),
    options,
  );
