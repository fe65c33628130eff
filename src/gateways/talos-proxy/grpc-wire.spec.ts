import fc from 'fast-check';
import { bytes, chunkSizes, corrupt, edits, FUZZ, outcomeOf, streamOf } from '../../../test/support/fuzz';
import { frameOf, GrpcFailure, readMessages } from './grpc-wire';

const LIMIT = 200;
const messages = fc.array(fc.oneof(bytes(2), bytes(LIMIT)));
const read = (body: Buffer, sizes?: number[]) =>
  outcomeOf(readMessages(streamOf(body, sizes), LIMIT), body.length / 5);

test('messages are read unchanged from any chunks', () =>
  fc.assert(
    fc.asyncProperty(messages, chunkSizes, async (sent, sizes) => {
      expect(await read(Buffer.concat(sent.map(frameOf)), sizes)).toEqual({ items: sent });
    }),
    FUZZ,
  ));

test('a corrupted body yields its valid messages, then a gRPC failure', () =>
  fc.assert(
    fc.asyncProperty(messages, edits, chunkSizes, async (sent, changes, sizes) => {
      const body = corrupt(Buffer.concat(sent.map(frameOf)), changes);
      const { items, error } = await read(body, sizes);
      const consumed = Buffer.concat(items.map(frameOf));
      expect(consumed.equals(body.subarray(0, consumed.length))).toBe(true);
      expect(error).toEqual(consumed.length < body.length ? expect.any(GrpcFailure) : undefined);
      expect(items.filter(({ length }) => length > LIMIT)).toEqual([]);
      expect(await read(body)).toEqual({ items, error });
    }),
    FUZZ,
  ));

test('a message that arrives byte by byte does not keep its chunks in memory', async () => {
  const message = Buffer.alloc(LIMIT, 'log');
  async function* overwritten(): AsyncGenerator<Buffer> {
    let previous: Buffer | undefined;
    for await (const chunk of streamOf(frameOf(message), [1])) {
      yield chunk;
      previous?.fill(0);
      previous = chunk;
    }
  }
  expect(await outcomeOf(readMessages(overwritten(), LIMIT), 1)).toEqual({ items: [message] });
});
