import { ACCOUNT_TOKEN, encryptedSecret, revisionOf, SECRETS_KEY } from '../../../test/support/etcd-records';
import { streamOf } from '../../../test/support/fuzz';
import { BoltFormatError, encodeLeaf, toPages, withRoot } from './bbolt-format';
import { listAccountTokens } from './list-account-tokens';

const PAGE = 1024;
const TOKEN = encryptedSecret(ACCOUNT_TOKEN);

const leaf = (...entries: [number, string, Buffer?][]): Buffer =>
  encodeLeaf(
    entries.map(([number, name, value]) => ({
      flags: 0,
      ...revisionOf(number, `/registry/secrets/${name}`, value),
    })),
  );

/** The bucket's branch is on page 3. Page 4 is free, page 5 has newer revisions than page 6, and that one overflows. */
function database(children: readonly number[]): Buffer {
  const meta = Buffer.alloc(PAGE);
  [0xed0cdaed, 2, PAGE].forEach((value, index) => meta.writeUInt32LE(value, 16 + 4 * index));
  const branch = Buffer.alloc(16 + 16 * children.length);
  branch.writeUInt16LE(1, 8);
  branch.writeUInt16LE(children.length, 10);
  children.forEach((child, index) => branch.writeUInt32LE(child, 24 + 16 * index));
  const nodes = [
    encodeLeaf([{ flags: 1, key: Buffer.from('key'), value: Buffer.concat([Buffer.from([3])], 16) }]),
    branch,
    leaf([1, 'shop/compacted', TOKEN]),
    leaf([7, 'shop/deleted'], [8, 'shop/again', TOKEN]),
    leaf(
      [2, 'shop/password', encryptedSecret('Opaque', Buffer.alloc(PAGE))],
      [3, 'shop/gitops', TOKEN],
      [4, 'shop/deleted', TOKEN],
      [5, 'shop/again', TOKEN],
      [6, 'shop/again'],
    ),
  ];
  const head = withRoot(meta, 2, 8);
  return Buffer.concat([head, head, ...nodes.map((node, index) => toPages(node, index + 2, PAGE))]);
}

test('the tokens of a snapshot exclude deleted ones, and those on free pages', async () => {
  expect(await listAccountTokens(streamOf(database([6, 5]), [100]), SECRETS_KEY)).toEqual([
    'shop/again',
    'shop/gitops',
  ]);
});

test.each([
  ['points to itself', [3]],
  ['points past the end', [99]],
])('a branch that %s is refused', async (_, children) => {
  await expect(listAccountTokens(streamOf(database(children)), SECRETS_KEY)).rejects.toThrow(BoltFormatError);
});

test.each([0, 2 ** 31])('a page size of %d is refused before the snapshot is read', async (pageSize) => {
  const meta = database([]).subarray(0, PAGE);
  meta.writeUInt32LE(pageSize, 24);
  let chunks = 0;
  async function* snapshot(): AsyncGenerator<Buffer> {
    for (; chunks < 16; chunks += 1) {
      yield Buffer.concat([withRoot(meta, 2, 8)], 1024 * PAGE);
    }
  }
  await expect(listAccountTokens(snapshot(), SECRETS_KEY)).rejects.toThrow(BoltFormatError);
  expect(chunks).toBeLessThan(8);
});
