import fc from 'fast-check';
import type { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { chunkSizes, corrupt, edits, FUZZ, split, unicodeText } from '../../../test/support/fuzz';
import { readKernelLog } from './kernel-log-sink';

beforeAll(() => jest.useFakeTimers());
afterAll(() => jest.useRealTimers());

const logOf = (messages: readonly string[]): Buffer =>
  Buffer.from(messages.map((msg) => `${JSON.stringify({ msg, 'talos-time': 'T' })}\n`).join(''));

function read(log: Buffer, sizes: readonly number[]) {
  const socket = new PassThrough();
  const lines: string[] = [];
  readKernelLog(socket as unknown as Socket, (line) => lines.push(line));
  for (const chunk of split(log, sizes)) {
    if (!socket.destroyed) {
      socket.write(chunk);
      jest.runAllTimers();
    }
  }
  return { lines, isClosed: socket.destroyed };
}

test('log lines are read unchanged from any chunks', () => {
  fc.assert(
    fc.property(fc.array(unicodeText), chunkSizes, (messages, sizes) => {
      expect(read(logOf(messages), sizes)).toEqual({
        lines: messages.map((msg) => `T ${msg}`),
        isClosed: false,
      });
    }),
    FUZZ,
  );
});

test('a corrupted log closes at its first invalid line, however it is chunked', () => {
  fc.assert(
    fc.property(fc.array(unicodeText), edits, chunkSizes, (messages, changes, sizes) => {
      const log = corrupt(logOf(messages), changes);
      const result = read(log, sizes);
      expect(result).toEqual(read(log, [Infinity]));
      expect(result.isClosed).toBe(result.lines.length < log.filter((byte) => byte === 10).length);
    }),
    FUZZ,
  );
});

test.each([1000, Infinity])('an oversized line in chunks of %d bytes closes the connection', (size) => {
  expect(read(logOf(['first', 'x'.repeat(20_000)]), [size])).toEqual({ lines: ['T first'], isClosed: true });
});
