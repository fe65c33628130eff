/** WireGuard over gRPC. Each stream gets a loopback UDP socket, which WireGuard takes for the machine's endpoint. */
import { status, type ServerDuplexStream } from '@grpc/grpc-js';
import { createSocket } from 'node:dgram';
import type { PeerPacket } from '../../generated/proto/talos/link/link';
import type { LinkPeers } from '../../modules/link/link-peers';
import { CallerRates } from '../../modules/link/link-refusals';
import type { Peer } from '../../modules/link/link.repository';

type Stream = ServerDuplexStream<PeerPacket, PeerPacket>;

const LOOPBACK = '127.0.0.1';
/** Packets beyond this queue length are dropped, as by a router. */
const MAX_QUEUED_PACKETS = 256;

/** Talos matches both the code and the text of NOT_ALLOWED and REPLACED. */
const NOT_ALLOWED = { code: status.PERMISSION_DENIED, details: 'peer not allowed' };
const REPLACED = { code: status.ABORTED, details: 'peer replaced' };
const UNAVAILABLE = { code: status.UNAVAILABLE, details: 'the relay is unavailable' };

export class PacketRelay {
  /** Relay streams by tunnel address. */
  private readonly streams = new Map<string, Stream>();
  private readonly rates = new CallerRates(1);

  constructor(
    private readonly peers: LinkPeers,
    private readonly wireGuardPort: number,
  ) {}

  accept(stream: Stream): void {
    const peer = this.peerOf(stream);
    if (peer === undefined || !this.rates.allows(peer.id)) {
      stream.emit('error', peer === undefined ? this.refusal() : UNAVAILABLE);
      return;
    }
    this.streams.get(peer.address)?.emit('error', REPLACED);
    this.streams.set(peer.address, stream);
    this.relay(stream, peer);
  }

  /** Ends the streams of machines that were removed or have rebooted. */
  prune(): void {
    for (const stream of this.streams.values()) {
      if (this.peerOf(stream) === undefined) {
        stream.emit('error', this.refusal());
      }
    }
  }

  /** Talos tries again after UNAVAILABLE. After NOT_ALLOWED, some releases open no relay until they reboot. */
  private refusal(): typeof NOT_ALLOWED {
    return this.peers.knowsAll() ? NOT_ALLOWED : UNAVAILABLE;
  }

  private peerOf({ metadata }: Stream): Peer | undefined {
    return this.peers.byRelayAddress(String(metadata.get('x-siderolink-ipv6-addr')[0]));
  }

  private relay(stream: Stream, peer: Peer): void {
    const socket = createSocket('udp4');
    const isCurrent = (): boolean => this.streams.get(peer.address) === stream;
    const close = (): void => {
      if (isCurrent()) {
        this.streams.delete(peer.address);
        socket.close();
        stream.end();
      }
    };
    const fail = (): boolean => stream.emit('error', UNAVAILABLE);
    stream.on('error', close).on('cancelled', close).on('end', close);
    socket.on('error', fail).on('message', (data) => {
      if (stream.writableLength < MAX_QUEUED_PACKETS) {
        stream.write({ data });
      }
    });
    socket.once('connect', () => {
      if (!isCurrent()) {
        return; // The stream has just ended, and a closed socket throws when asked for its address.
      }
      this.peers.route(peer, `${LOOPBACK}:${socket.address().port}`).catch(fail);
      stream.on('data', ({ data }: PeerPacket) => {
        if (isCurrent() && socket.getSendQueueCount() < MAX_QUEUED_PACKETS) {
          socket.send(data);
        }
      });
    });
    socket.bind(0, LOOPBACK, () => socket.connect(this.wireGuardPort, LOOPBACK));
  }
}
