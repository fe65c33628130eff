/** WireGuard over gRPC: a loopback UDP socket that stands for the server, and a stream that reconnects. */
import { Metadata, type Client } from '@grpc/grpc-js';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { finished } from 'node:stream/promises';
import { WireGuardOverGRPCServiceService, type PeerPacket } from '../../generated/proto/talos/link/link';
import { pause } from '../machine/notifier';

const RECONNECT_MS = 2_000;

/** Returns the endpoint to give to WireGuard. It works until `signal` aborts. */
export async function startGrpcTransport(
  dialApi: () => Client,
  peerAddress: string,
  wireGuardPort: number,
  signal: AbortSignal,
): Promise<string> {
  const socket = createSocket({ type: 'udp4', signal }).on('error', () => undefined);
  await once(socket.bind(0, '127.0.0.1'), 'listening', { signal });
  const metadata = new Metadata();
  metadata.set('x-siderolink-ipv6-addr', peerAddress);
  const { path, requestSerialize, responseDeserialize } = WireGuardOverGRPCServiceService.createStream;
  const relay = async (): Promise<void> => {
    for (;;) {
      const client = dialApi();
      const stream = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, metadata);
      const send = (data: Buffer): boolean => stream.write({ data });
      socket.on('message', send);
      stream.on(
        'data',
        ({ data }: PeerPacket) => signal.aborted || socket.send(data, wireGuardPort, '127.0.0.1'),
      );
      await finished(
        stream.on('error', () => undefined),
        { signal, writable: false },
      ).catch(() => undefined);
      socket.off('message', send);
      stream.cancel();
      client.close();
      await pause(RECONNECT_MS, signal);
    }
  };
  relay().catch(() => undefined);
  return `127.0.0.1:${socket.address().port}`;
}
