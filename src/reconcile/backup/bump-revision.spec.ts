/** Forged bbolt files. test/contract/restore.spec.ts covers the snapshots of a real etcd. */
import fc from 'fast-check';
import { createHash } from 'node:crypto';
import { chunkSizes, corrupt, edits, FUZZ, outcomeOf, streamOf } from '../../../test/support/fuzz';
import { DomainError } from '../../domain/shared/errors';
import { decodeLeaf, decodeMeta, encodeLeaf, toPages, withRoot } from './bbolt-format';
import { bumpRevision } from './bump-revision';

const PAGE = 256;
const PAGES = 5;
const NOW = new Date('2026-01-01T00:00:00Z');
/** The snapshot is streamed for two meta pages, three tree levels, the bucket and the result. */
const MAX_READS = 7;

function meta(txid: number): Buffer {
  const page = Buffer.alloc(PAGE);
  [0xed0cdaed, 2, PAGE].forEach((value, index) => page.writeUInt32LE(value, 16 + 4 * index));
  page.writeUInt32LE(txid, 64);
  return withRoot(page, 2, PAGES);
}

/** Two meta pages, a branch page, the leaf with the buckets, and the leaf of the `meta` bucket. */
function database(child = 3): Buffer {
  const branch = Buffer.alloc(32);
  branch.writeUInt16LE(1, 8);
  branch.writeUInt16LE(1, 10);
  branch.writeUInt32LE(child, 24);
  const nodes = [
    branch,
    encodeLeaf([{ flags: 1, key: Buffer.from('meta'), value: Buffer.concat([Buffer.from([4])], 16) }]),
    encodeLeaf([{ flags: 0, key: Buffer.from('finishedCompactRev'), value: Buffer.alloc(17) }]),
  ];
  return Buffer.concat([meta(2), meta(1), ...nodes.map((node, index) => toPages(node, index + 2, PAGE))]);
}

async function bump(file: Buffer, sizes?: number[]) {
  let reads = 0;
  const { snapshot, skipped } = await bumpRevision(() => {
    expect(++reads).toBeLessThanOrEqual(MAX_READS);
    return streamOf(file, sizes);
  }, NOW);
  const { items, error } = await outcomeOf(snapshot, file.length + 1);
  return { output: Buffer.concat(items).toString('hex'), skipped, error };
}

test('a database in any chunks gets the new revision and a matching hash', () =>
  fc.assert(
    fc.asyncProperty(chunkSizes, async (sizes) => {
      const output = Buffer.from((await bump(database(), sizes)).output, 'hex');
      expect(decodeMeta(output)).toMatchObject({ root: PAGES + 2, pageCount: PAGES + 3 });
      const revision = BigInt(NOW.getTime()) * 1000n;
      const marks = decodeLeaf(output.subarray(PAGES * PAGE));
      expect(marks.map(({ value }) => value.readBigInt64BE())).toEqual([revision, revision]);
      expect(output.subarray(-32)).toEqual(createHash('sha256').update(output.subarray(0, -32)).digest());
    }),
    FUZZ,
  ));

test('a branch page that points to itself leaves the snapshot unchanged', async () => {
  expect(await bump(database(2))).toEqual({
    output: database(2).toString('hex'),
    skipped: 'expected a leaf page',
  });
});

test('a forged database gives bounded output or a domain error, however it is chunked', () => {
  // Each overwrites a header field of a page with a small or extreme number.
  const field = fc.tuple(fc.nat(PAGES - 1), fc.nat(17), fc.oneof(fc.nat(PAGES), fc.nat(2 ** 32 - 1)));
  return fc.assert(
    fc.asyncProperty(
      fc.array(field),
      fc.option(edits, { freq: 2 }),
      chunkSizes,
      async (fields, changes, sizes) => {
        const forged = database();
        fields.forEach(([page, word, value]) => forged.writeUInt32LE(value, page * PAGE + word * 4));
        // A machine can recompute the checksums.
        for (const page of [forged, forged.subarray(PAGE)]) {
          withRoot(page, page.readUInt32LE(32), page.readUInt32LE(56)).copy(page);
        }
        const file = corrupt(forged, changes ?? []);
        const { output, skipped, error } = await bump(file, sizes);
        expect(await bump(file)).toEqual({ output, skipped, error });
        expect(error).toEqual(error && expect.any(DomainError));
        expect(output).toBe(skipped === undefined ? output : file.toString('hex'));
        // At most four nodes are appended, each with 64 entries that may overlap.
        expect(output.length / 2).toBeLessThanOrEqual(4 * 64 * file.length);
      },
    ),
    FUZZ,
  );
});
