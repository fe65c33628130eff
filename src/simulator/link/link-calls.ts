import { Client, credentials, type ChannelCredentials, type Metadata } from '@grpc/grpc-js';
import { createTls } from '../../platform/network/grpc-tls';
import { unary, type UnaryMethod } from '../../platform/plumbing/grpc-unary';
import { unlessAborted } from '../../platform/plumbing/unless-aborted';
import type { Machine } from '../machine/machine-environment';
import { pause } from '../machine/notifier';

const TIMEOUT_MS = 10_000;
const RETRY_MS = 2_000;

export function dial({ protocol, host }: URL, tls: ChannelCredentials = createTls()): Client {
  const options = { 'grpc.use_local_subchannel_pool': 1, 'grpc.enable_http_proxy': 0 };
  return new Client(host, protocol === 'https:' ? tls : credentials.createInsecure(), options);
}

export const call = <Q, R>(
  client: Client,
  method: UnaryMethod<Q, R>,
  request: Q,
  metadata?: Metadata,
): Promise<R> => unary(client, method, request, Date.now() + TIMEOUT_MS, { metadata });

/** Makes one call, then closes the client. */
export const callOnce: typeof call = (client, ...rest) => call(client, ...rest).finally(() => client.close());

/** Like a Talos controller, retries until the machine goes down. */
export async function retry<T>(machine: Machine, what: string, attempt: () => Promise<T>): Promise<T> {
  const { alive } = machine;
  for (;;) {
    try {
      return await unlessAborted(attempt(), alive);
    } catch (error) {
      alive.throwIfAborted();
      machine.log(`${what}: ${String(error)}`);
      await pause(RETRY_MS, alive);
    }
  }
}

export const inTunnel = async ({ link }: Machine, service: URL): Promise<URL> =>
  link?.route(service) ?? service;
