import fc from 'fast-check';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { connect } from 'node:tls';
import { chunkSizes, corrupt, edits, FUZZ, split } from '../../../test/support/fuzz';
import { MAX_HELLO_BYTES, readFirstProtocol, readServerName } from './read-server-name';
import { receiveHello, upstreamsFor } from './route-hello';

const API_SERVERS = ['192.0.2.1:6443', '[2001:db8::1]:6443'];

async function helloWith(ALPNProtocols: string[]): Promise<Buffer> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  connect({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, ALPNProtocols }).on(
    'error',
    () => undefined,
  );
  const [client] = (await once(server, 'connection')) as [Socket];
  const hello = await receiveHello(client, 60_000);
  client.destroy();
  server.close();
  return hello ?? Promise.reject(new Error('no ClientHello'));
}

test.each([
  [
    ['konnectivity', 'h2'],
    ['192.0.2.1:8132', '[2001:db8::1]:8132'],
  ],
  [['h2', 'http/1.1'], API_SERVERS],
  [[], API_SERVERS],
])('a client that offers %j is routed to %j', async (protocols, upstreams) => {
  expect(upstreamsFor(await helloWith(protocols), API_SERVERS)).toEqual(upstreams);
});

test('a truncated ClientHello is left to the API server', async () => {
  const hello = await helloWith(['konnectivity']);
  for (let length = 0; length < hello.length; length++) {
    expect(upstreamsFor(hello.subarray(0, length), API_SERVERS)).toBe(API_SERVERS);
  }
});

describe('a ClientHello in any chunks', () => {
  function field(lengthSize: number, ...parts: Buffer[]): Buffer {
    const length = Buffer.alloc(lengthSize);
    const content = Buffer.concat(parts);
    length.writeUIntBE(content.length, 0, lengthSize);
    return Buffer.concat([length, content]);
  }
  const hex = (text: string): Buffer => Buffer.from(text, 'hex');
  /** The extensions are padding, SNI and ALPN. */
  const handshake = (padding: number): Buffer => {
    const extensions = [
      hex('0015'),
      field(2, Buffer.alloc(padding)),
      hex('0000'),
      field(2, field(2, hex('00'), field(2, Buffer.from('A.test')))),
      hex('0010'),
      field(2, field(2, field(1, Buffer.from('h2')))),
    ];
    const body = field(3, Buffer.alloc(34), hex('00'), hex('00021301'), hex('0100'), field(2, ...extensions));
    return Buffer.concat([hex('01'), body]);
  };
  const records = (message: Buffer, size: number): Buffer =>
    Buffer.concat(split(message, [size]).flatMap((part) => [hex('160301'), field(2, part)]));
  const hellos = fc
    .tuple(fc.nat(300), fc.integer({ min: 8, max: 500 }))
    .map(([padding, size]) => records(handshake(padding), size));

  /** Sends the chunks and disconnects. Undefined if the gateway was still waiting. */
  async function route(sent: Buffer, sizes: number[]) {
    const client = new PassThrough();
    const received = receiveHello(client as unknown as Socket, 60_000);
    split(sent, sizes).forEach((chunk) => client.emit('data', chunk));
    client.destroy();
    const hello = await received;
    return hello && { name: readServerName(hello), protocol: readFirstProtocol(hello) };
  }

  test('gives its server name and protocol', () =>
    fc.assert(
      fc.asyncProperty(hellos, chunkSizes, async (hello, sizes) => {
        expect(await route(hello, sizes)).toEqual({ name: { kind: 'name', host: 'a.test' }, protocol: 'h2' });
      }),
      FUZZ,
    ));

  test('is routed the same however it is chunked, even if corrupted', () =>
    fc.assert(
      fc.asyncProperty(hellos, edits, chunkSizes, async (hello, changes, sizes) => {
        const sent = corrupt(hello, changes);
        expect(await route(sent, sizes)).toEqual(await route(sent, [Infinity]));
      }),
      FUZZ,
    ));

  test.each([
    ['exceeds the size limit', records(handshake(MAX_HELLO_BYTES), 8000)],
    ['follows thousands of empty records', Buffer.alloc(15_000, hex('1603010000'))],
    ['is complete but has a field that exceeds it', records(handshake(0).fill(0xff, 38, 39), 500)],
  ])('is refused without waiting if it %s', async (_, hello) => {
    for (const size of [7, Infinity]) {
      expect(await route(hello, [size])).toEqual({ name: { kind: 'none' } });
    }
  });
});
