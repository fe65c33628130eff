import fc from 'fast-check';
import { chunkSizes, corrupt, edits, FUZZ, split } from '../../../test/support/fuzz';
import { linesThatBegin } from './kubernetes-call';

const filter = (text: Buffer, sizes: readonly number[]): string =>
  split(text, sizes)
    .map((chunk) => chunk.toString('latin1'))
    .map(linesThatBegin('kept'))
    .join('');

test('the filter keeps exactly the complete lines with the prefix, however the text is chunked', () => {
  const lines = fc.array(fc.constantFrom('kept 1\n', 'not kept 2\n', '\n'));
  fc.assert(
    fc.property(lines, edits, chunkSizes, (sent, changes, sizes) => {
      const text = corrupt(Buffer.from(sent.join('')), changes);
      const expected = text.toString('latin1').match(/(?<=^|\n)kept[^\n]*\n/g) ?? [];
      expect(filter(text, sizes)).toBe(expected.join(''));
    }),
    FUZZ,
  );
});

test.each([1000, Infinity])('an oversized line in chunks of %d bytes is dropped', (size) => {
  expect(filter(Buffer.from(`kept ${'1'.repeat(70_000)}\nkept 2\n`), [size])).toBe('kept 2\n');
});
