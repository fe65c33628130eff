/** Seeded property tests. The soak test runs every spec that imports this file with a new seed and more runs. */
import fc from 'fast-check';

/** The parameters for `fc.assert`. A failure prints its seed, which FUZZ_SEED repeats. */
export const FUZZ = {
  seed: Number(process.env['FUZZ_SEED'] ?? 1),
  numRuns: Number(process.env['FUZZ_RUNS'] ?? 50),
};

/** @types/jest lacks this method of `expect`. */
interface EqualityTesters {
  addEqualityTesters(testers: ((a: unknown, b: unknown) => boolean | undefined)[]): void;
}

// Jest compares buffers byte by byte in JavaScript, which would take most of a run's time.
(expect as unknown as EqualityTesters).addEqualityTesters([
  (a, b) => (Buffer.isBuffer(a) && Buffer.isBuffer(b) ? a.equals(b) : undefined),
]);

export const bytes = (maxLength: number): fc.Arbitrary<Buffer> =>
  fc.uint8Array({ maxLength, size: 'max' }).map((array) => Buffer.from(array));

/** Text with characters of up to four bytes, and with the separators that JSON does not escape. */
export const unicodeText = fc
  .array(fc.constantFrom('a', ' ', '"', '\\', '\n', '\0', 'é', '€', '\u2028', '\ufeff', '\u{1f600}'))
  .map((characters) => characters.join(''));

/** Chunk sizes for `split`. */
export const chunkSizes = fc.array(
  fc.oneof(fc.integer({ min: 1, max: 8 }), fc.integer({ min: 1, max: 300 }), fc.constant(65_536)),
  { minLength: 1, maxLength: 8 },
);

/** Splits a copy of the input into chunks, repeating the sizes. */
export function split(input: Buffer, sizes: readonly number[]): Buffer[] {
  const copy = Buffer.from(input);
  const chunks: Buffer[] = [];
  for (let at = 0; at < copy.length; at += chunks.at(-1)?.length ?? 0) {
    chunks.push(copy.subarray(at, at + (sizes[chunks.length % sizes.length] ?? 1)));
  }
  return chunks;
}

export async function* streamOf(
  input: Buffer,
  sizes: readonly number[] = [Infinity],
): AsyncGenerator<Buffer> {
  yield* split(input, sizes);
}

export interface Edit {
  readonly kind: 'overwrite' | 'insert' | 'remove' | 'truncate' | 'append';
  readonly at: number;
  readonly data: Buffer;
}

/** Edits for `corrupt`. Half of them hit the first bytes, where formats keep their headers. */
export const edits: fc.Arbitrary<Edit[]> = fc.array(
  fc.record({
    kind: fc.constantFrom('overwrite', 'overwrite', 'insert', 'remove', 'truncate', 'append'),
    at: fc.oneof(fc.nat(64), fc.noBias(fc.nat())),
    data: fc.oneof(
      bytes(1),
      bytes(40),
      fc.constantFrom(0, 0x7f, 0xff).map((byte) => Buffer.alloc(4, byte)),
    ),
  }),
  { minLength: 1, maxLength: 3 },
);

/** The result may equal the input, for example after an empty insertion. */
export const corrupt = (input: Buffer, changes: readonly Edit[]): Buffer =>
  changes.reduce((before, { kind, at, data }) => {
    const start = kind === 'append' ? before.length : at % (before.length + 1);
    const added = kind === 'remove' || kind === 'truncate' ? [] : [data];
    const removed = kind === 'truncate' ? before.length : kind === 'insert' ? 0 : data.length;
    return Buffer.concat([before.subarray(0, start), ...added, before.subarray(start + removed)]);
  }, input);

export interface Outcome<T> {
  readonly items: T[];
  readonly error?: Error;
}

/** Reads a parser's output up to its end or error. Rejects after `maxItems`, so that an endless loop fails the test. */
export async function outcomeOf<T>(output: AsyncIterable<T>, maxItems: number): Promise<Outcome<T>> {
  const items: T[] = [];
  try {
    for await (const item of output) {
      if (items.push(item) > maxItems) {
        break;
      }
    }
  } catch (error) {
    return { items, error: error as Error };
  }
  if (items.length > maxItems) {
    throw new Error(`the parser yielded more than ${maxItems} items`);
  }
  return { items };
}
