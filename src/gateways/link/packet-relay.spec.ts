import { Metadata } from '@grpc/grpc-js';
import fc from 'fast-check';
import { createSocket, Socket } from 'node:dgram';
import { once } from 'node:events';
import { Duplex } from 'node:stream';
import { bytes, FUZZ } from '../../../test/support/fuzz';
import type { PeerPacket } from '../../generated/proto/talos/link/link';
import type { LinkPeers } from '../../modules/link/link-peers';
import { PacketRelay } from './packet-relay';

/** Stands in for WireGuard, and sends every packet back. */
const wireGuard = createSocket('udp4');
wireGuard.on('message', (data, { port, address }) => wireGuard.send(data, port, address));
beforeAll(() => once(wireGuard.bind(0, '127.0.0.1'), 'listening'));
afterAll(() => wireGuard.close());
afterEach(() => jest.restoreAllMocks());

const peers = {
  byRelayAddress: () => ({ id: 'machine', address: 'fdae::1' }),
  route: () => Promise.resolve(),
} as unknown as LinkPeers;

/** Opens a relay stream, which emits `packet` for each packet to the machine. grpc-js does the framing. */
function open(): Duplex {
  const stream = new Duplex({
    objectMode: true,
    read: () => undefined,
    write: ({ data }: PeerPacket, _, done) => {
      stream.emit('packet', data);
      done();
    },
  });
  const call = Object.assign(stream, { metadata: new Metadata() });
  new PacketRelay(peers, wireGuard.address().port).accept(
    call as unknown as Parameters<PacketRelay['accept']>[0],
  );
  return stream;
}

test('packets of any content and size are relayed unchanged in both directions', () =>
  fc.assert(
    fc.asyncProperty(fc.array(fc.oneof(bytes(1), bytes(1312)), { maxLength: 4 }), async (packets) => {
      const stream = open();
      for (const data of packets) {
        stream.push({ data });
        const [returned] = (await once(stream, 'packet')) as [Buffer];
        expect(returned.equals(data)).toBe(true);
      }
      stream.emit('cancelled');
    }),
    FUZZ,
  ));

test.each(['cancelled', 'error', 'end'])(
  '%s at any step of the setup closes the UDP socket',
  async (event) => {
    const close = jest.spyOn(Socket.prototype, 'close');
    for (let ticks = 0; ticks < 8; ticks += 1) {
      const stream = open();
      stream.push({ data: Buffer.from('packet') });
      await new Promise<void>((resolve) => {
        const after = (left: number): void => {
          if (left > 0) {
            process.nextTick(after, left - 1);
          } else {
            stream.emit(event, new Error('the machine left'));
            resolve();
          }
        };
        after(ticks);
      });
      await new Promise((resolve) => setImmediate(resolve));
      expect(close).toHaveBeenCalledTimes(ticks + 1);
    }
  },
);
