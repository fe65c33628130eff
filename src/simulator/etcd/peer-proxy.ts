/** Stands at a real etcd member's peer port, so that a partition can cut its connections to other sites. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { probePort } from '../../platform/plumbing/sockets';
import type { SitePartition } from '../site-partition';

/** etcd names the sender in every Raft request. */
const SENDER = /^x-server-from: ([0-9a-f]+)\r$/im;

export interface PeerProxy {
  /** The port on which the member itself must listen. */
  readonly listenPort: number;
  close(): void;
}

export async function startPeerProxy(
  peerPort: number,
  partition: SitePartition,
  isCutFrom: (memberId: bigint) => boolean,
): Promise<PeerProxy> {
  const listenPort = await probePort(0);
  const senders = new Map<Socket, bigint | undefined>();
  const dropCut = (): void =>
    senders.forEach((sender, socket) => sender !== undefined && isCutFrom(sender) && socket.destroy());
  const server = createServer((peer) => {
    const member = connect(listenPort, '127.0.0.1');
    senders.set(peer, undefined);
    peer.on('data', (chunk) => {
      const sender = senders.get(peer) === undefined ? SENDER.exec(chunk.toString('latin1'))?.[1] : undefined;
      if (sender !== undefined) {
        senders.set(peer, BigInt(`0x${sender}`));
        dropCut();
      }
      return peer.destroyed || member.write(chunk);
    });
    member.pipe(peer);
    for (const socket of [peer, member]) {
      socket.on('error', () => socket.destroy());
    }
    member.on('close', () => peer.end());
    peer.on('close', () => {
      senders.delete(peer);
      member.destroy();
    });
  });
  await once(server.listen(peerPort, '127.0.0.1'), 'listening');
  partition.on('change', dropCut);
  return {
    listenPort,
    close: () => {
      partition.off('change', dropCut);
      server.close();
      senders.forEach((_, socket) => socket.destroy());
    },
  };
}
