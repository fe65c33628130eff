/** Routing by ClientHello, shared by the kube-gateway and the SideroLink tunnel. */
import type { Socket } from 'node:net';
import { KONNECTIVITY_ALPN, KONNECTIVITY_PORTS } from '../../domain/konnectivity/konnectivity';
import { MAX_HELLO_BYTES, readFirstProtocol, readServerName } from './read-server-name';

/** Reads the ClientHello and pauses the socket. Undefined if it closes or times out first. */
export function receiveHello(client: Socket, timeoutMs: number): Promise<Buffer | undefined> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => client.destroy(), timeoutMs);
    let received = Buffer.alloc(0);
    const finish = (): void => {
      clearTimeout(timer);
      client.off('data', onData).off('close', finish).pause();
      resolve(client.destroyed ? undefined : received);
    };
    const onData = (chunk: Buffer): void => {
      received = Buffer.concat([received, chunk]);
      if (readServerName(received).kind !== 'more' || received.length >= MAX_HELLO_BYTES) {
        finish();
      }
    };
    client.on('data', onData).on('close', finish).resume();
  });
}

export const isAgent = (hello: Buffer): boolean => readFirstProtocol(hello) === KONNECTIVITY_ALPN;

/** The API servers, or for a konnectivity agent the konnectivity servers next to them. */
export const upstreamsFor = (hello: Buffer, apiServers: readonly string[]): readonly string[] =>
  isAgent(hello)
    ? apiServers.map((endpoint) => endpoint.replace(/\d+$/, String(KONNECTIVITY_PORTS.server)))
    : apiServers;
