import fc from 'fast-check';
import { once } from 'node:events';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { FakeClusterCa } from '../../../test/fakes/cluster-identity';
import { corrupt, edits, FUZZ, unicodeText } from '../../../test/support/fuzz';
import { issueServingCertificate } from '../../simulator/pki/kubernetes-certificates';
import { execInPod } from './exec-in-pod';
import { parseExecStream } from './exec-stream';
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

describe('parseExecStream', () => {
  test('joins fragments around a ping, and ignores frames after the close', () => {
    const frames = [frame(0x02, '\x01a'), frame(0x89, 'ping'), frame(0x80, 'b'), CLOSE, message(1, 'late')];
    expect(parseExecStream(Buffer.concat(frames))).toEqual({ stdout: 'ab', status: '', isClosed: true });
  });

  test('a stream that is cut anywhere gives exactly its complete messages', () => {
    const texts = fc.array(fc.oneof(unicodeText, fc.string({ maxLength: 400, size: 'max' })), {
      maxLength: 6,
    });
    fc.assert(
      fc.property(texts, fc.nat(), (parts, seed) => {
        const frames = parts.map((text) => message(1, text));
        const bytes = Buffer.concat(frames);
        const cut = seed % (bytes.length + 1);
        const complete = parts.filter((_, at) => Buffer.concat(frames.slice(0, at + 1)).length <= cut);
        expect(parseExecStream(bytes.subarray(0, cut)).stdout).toBe(complete.join(''));
      }),
      FUZZ,
    );
  });

  test('a corrupted stream gives a frame error or no more text than bytes', () => {
    const isHandled = (bytes: Uint8Array): boolean => {
      try {
        const { stdout, status } = parseExecStream(Buffer.from(bytes));
        return stdout.length + status.length <= bytes.length;
      } catch (error) {
        return (error as Error).message.includes('masked or oversized');
      }
    };
    const valid = Buffer.concat([message(1, 'short'), message(1, 'long'.repeat(40)), SUCCESS, CLOSE]);
    fc.assert(
      fc.property(edits, (changes) => {
        expect(isHandled(corrupt(valid, changes))).toBe(true);
      }),
      FUZZ,
    );
  });
});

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
    server.on('upgrade', (_, socket: Duplex) => {
      closed = new Promise((resolve) => socket.on('close', resolve));
      socket
        .on('error', () => undefined)
        .on('end', () => socket.destroy())
        .resume();
      socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n');
      chunks.forEach((chunk) => socket.write(chunk));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    target = { host: '127.0.0.1', port: (server.address() as AddressInfo).port, identity };
  });
  afterAll(() => void server.close());

  const OUTPUT = Buffer.concat([message(1, ''), message(1, 'hello\n'), message(2, 'noise'), SUCCESS]);

  test.each([
    ['in one chunk', [OUTPUT]],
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
    ['silence', [], 'timed out', 1_000],
  ])('fails on %s, and closes the connection', async (_, sent, error, limit) => {
    chunks = sent;
    await expect(execInPod(target, '/exec', Date.now() + limit)).rejects.toThrow(error);
    await closed;
  });
});
