import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { FakeClusterCa } from '../../../test/fakes/cluster-identity';
import { issueServingCertificate } from '../../simulator/pki/kubernetes-certificates';
import { execInPod } from './exec-in-pod';
import type { KubernetesTarget } from './kubernetes-call';

function frame(first: number, payload: string): Buffer {
  const { length } = Buffer.from(payload);
  return Buffer.concat([
    Buffer.from(length < 126 ? [first, length] : [first, 126, length >> 8, length & 0xff]),
    Buffer.from(payload),
  ]);
}
const message = (channel: number, text: string): Buffer => frame(0x82, String.fromCharCode(channel) + text);
const SUCCESS = message(3, '{"status":"Success"}');
const CLOSE = frame(0x88, '');
const PING = frame(0x89, 'ping');
const WEBSOCKET_GUID = '258EAFA5-E914-47DA-95CA-C5AB0DC85B11';

describe('execInPod', () => {
  let server: Server;
  let target: KubernetesTarget;
  let chunks: readonly Buffer[];
  let closed: Promise<unknown>;
  beforeAll(async () => {
    const ca = await FakeClusterCa.create();
    const { certPem: crt, keyPem: key } = await issueServingCertificate(ca, []);
    const identity = { ca: ca.certPem, crt, key };
    server = createServer({ cert: crt, key });
    server.on('upgrade', ({ url, headers }, socket: Duplex) => {
      closed = new Promise((resolve) => socket.on('close', resolve));
      socket
        .on('error', () => undefined)
        .on('end', () => socket.destroy())
        .resume();
      const accept = createHash('sha1')
        .update(`${headers['sec-websocket-key']}${WEBSOCKET_GUID}`)
        .digest('base64');
      socket.write(
        url === '/refused'
          ? `HTTP/1.1 403 Forbidden\r\nContent-Length: ${Buffer.concat(chunks).length}\r\n\r\n`
          : 'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n' +
              `Sec-WebSocket-Accept: ${accept}\r\nSec-WebSocket-Protocol: v5.channel.k8s.io\r\n\r\n`,
      );
      chunks.forEach((chunk) => socket.write(chunk));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    target = { host: '127.0.0.1', port: (server.address() as AddressInfo).port, identity };
  });
  afterAll(() => void server.close());

  const OUTPUT = Buffer.concat([message(1, ''), message(1, 'hello\n'), message(2, 'noise'), SUCCESS]);

  test.each([
    ['in one chunk', [OUTPUT]],
    ['in fragments around a ping', [frame(0x02, '\x01hel'), PING, frame(0x80, 'lo\n'), SUCCESS]],
    ['byte by byte', [...OUTPUT].map((byte) => Buffer.of(byte))],
  ])('returns the output that arrives %s, and closes the connection', async (_, sent) => {
    chunks = sent;
    expect(await execInPod(target, '/exec', Date.now() + 10_000)).toBe('hello\n');
    await closed;
  });

  test.each([
    [
      'a failure status',
      [message(3, '{"status":"Failure","message":"no such file"}')],
      'no such file',
      10_000,
    ],
    ['a close without a status', [message(1, 'hello'), CLOSE], 'closed before', 10_000],
    ['too much output', Array<Buffer>(100).fill(message(1, 'x'.repeat(1000))), 'too large', 10_000],
    ['too many control frames', Array<Buffer>(200).fill(frame(0x8a, 'x'.repeat(100))), 'too large', 10_000],
    ['a masked frame', [Buffer.of(0x82, 0x80, 1, 2, 3, 4)], 'MASK must be clear', 10_000],
    ['silence', [], 'timed out', 1_000],
  ])('fails on %s, and closes the connection', async (_, sent, error, limit) => {
    chunks = sent;
    await expect(execInPod(target, '/exec', Date.now() + limit)).rejects.toThrow(error);
    await closed;
  });

  test.each([
    ['its reason', '{"message":"exec is forbidden"}', 'exec is forbidden'],
    ['the limit, if it is too long', 'x'.repeat(20_000), 'too large'],
  ])('a refused upgrade fails with %s, and closes the connection', async (_, body, error) => {
    chunks = [Buffer.from(body)];
    await expect(execInPod(target, '/refused', Date.now() + 10_000)).rejects.toThrow(error);
    await closed;
  });
});
