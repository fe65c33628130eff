import { randomBytes } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { outcomeOf, streamOf } from '../../../test/support/fuzz';
import { CHUNK_BYTES, SALT_BYTES, sealChunks, unsealChunks } from './seal-chunks';

const key = randomBytes(32);
const HEAD = 4 + SALT_BYTES;
const SEALED = CHUNK_BYTES + 16;

const seal = (plain: Buffer, salt = randomBytes(SALT_BYTES), context = 'c/b'): Promise<Buffer> =>
  buffer(sealChunks(streamOf(plain, [100_000]), key, context, salt));

async function unseal(stored: Buffer, salt?: Buffer) {
  const { items, error } = await outcomeOf(unsealChunks(streamOf(stored, [65_536]), key, 'c/b', salt), 2000);
  return { given: Buffer.concat(items), code: (error as { code?: string } | undefined)?.code };
}

test.each([0, 1, CHUNK_BYTES - 1, CHUNK_BYTES, CHUNK_BYTES + 1, 2 * CHUNK_BYTES])(
  '%i bytes are read back unchanged',
  async (size) => {
    const plain = randomBytes(size);
    const { given, code } = await unseal(await seal(plain));
    expect([given.equals(plain), code]).toEqual([true, undefined]);
  },
);

describe('a stream of three chunks and a short one', () => {
  const plain = randomBytes(3 * CHUNK_BYTES + 100);
  type Parts = { head: Buffer; chunks: Buffer[]; others: Buffer[] };
  const chunksOf = (stored: Buffer) =>
    [0, 1, 2, 3].map((n) => stored.subarray(HEAD + n * SEALED).subarray(0, SEALED));
  const flipped = (bytes: Buffer, at: number) => Buffer.from(bytes).fill(bytes[at]! ^ 1, at, at + 1);

  test.each<[string, number, (parts: Parts) => Buffer[]]>([
    ['a changed marker', 0, ({ head, chunks }) => [flipped(head, 3), ...chunks]],
    ['a changed salt', 0, ({ head, chunks }) => [flipped(head, 9), ...chunks]],
    ['a changed byte', 1, ({ head, chunks: [a, b, ...rest] }) => [head, a!, flipped(b!, 7), ...rest]],
    ['swapped chunks', 1, ({ head, chunks: [a, b, c, d] }) => [head, a!, c!, b!, d!]],
    ['a repeated chunk', 1, ({ head, chunks }) => [head, chunks[0]!, ...chunks]],
    ['a dropped chunk', 2, ({ head, chunks: [a, b, , d] }) => [head, a!, b!, d!]],
    ["another backup's chunk", 1, ({ head, chunks: [a, , c, d], others }) => [head, a!, others[1]!, c!, d!]],
    ['a cut between two chunks', 3, ({ head, chunks }) => [head, ...chunks.slice(0, 3)]],
    ['a cut in the last chunk', 3, ({ head, chunks }) => [head, Buffer.concat(chunks).subarray(0, -1)]],
    ['an added byte', 3, ({ head, chunks }) => [head, ...chunks, Buffer.alloc(1)]],
    ['only its head', 0, ({ head }) => [head]],
    ['nothing', 0, () => []],
  ])('with %s is refused, and yields only the %i chunks before it', async (_, good, change) => {
    const stored = await seal(plain);
    const parts = {
      head: stored.subarray(0, HEAD),
      chunks: chunksOf(stored),
      others: chunksOf(await seal(plain)),
    };
    const { given, code } = await unseal(Buffer.concat(change(parts)));
    expect([code, given.equals(plain.subarray(0, good * CHUNK_BYTES))]).toEqual(['BACKUP_CHANGED', true]);
  });

  test('is refused under another name, and in place of another upload of the same name', async () => {
    const salt = randomBytes(SALT_BYTES);
    expect((await unseal(await seal(plain, salt), salt)).code).toBeUndefined();
    expect((await unseal(await seal(plain, salt, 'c/other'))).code).toBe('BACKUP_CHANGED');
    expect((await unseal(await seal(plain), salt)).code).toBe('BACKUP_CHANGED');
  });
});
