import fc from 'fast-check';
import { chunkSizes, corrupt, edits, FUZZ, streamOf } from '../../../test/support/fuzz';
import { readSamples } from './read-exposition';

const NAMES = ['requests', 'requests_total'];
type Sample = [name: string, labels: string, value: number];

const samples = fc.array(
  fc.tuple(fc.constantFrom(...NAMES, 'other'), fc.constantFrom('', '{code="200"}', '{path="} 1"}'), fc.nat()),
);
const textOf = (all: readonly Sample[]): Buffer =>
  Buffer.from(all.map(([name, labels, value]) => `# HELP ${name} é\n${name}${labels} ${value}\n`).join(''));
/** Samples are visited in order only within one metric. */
const byName = (all: readonly Sample[]): Sample[][] =>
  NAMES.map((name) => all.filter(([its]) => its === name));

async function read(text: Buffer, sizes?: number[]): Promise<Sample[][] | string> {
  const seen: Sample[] = [];
  const visit = (...sample: Sample): void => {
    if (seen.push(sample) > text.length) {
      throw new Error('an endless loop');
    }
  };
  return readSamples(streamOf(text, sizes), NAMES, visit).then(
    () => byName(seen),
    (error: unknown) => (error as Error).message,
  );
}

test('the named samples are read from any chunks', () =>
  fc.assert(
    fc.asyncProperty(samples, chunkSizes, async (sent, sizes) => {
      expect(await read(textOf(sent), sizes)).toEqual(byName(sent));
    }),
    FUZZ,
  ));

test('corrupted metrics give finite values or an error, however they are chunked', () =>
  fc.assert(
    fc.asyncProperty(samples, edits, chunkSizes, async (sent, changes, sizes) => {
      const text = corrupt(textOf(sent), changes);
      const result = await read(text, sizes);
      expect(result).toEqual(await read(text));
      const problems =
        typeof result === 'string'
          ? [result].filter((message) => !/truncated|invalid value/.test(message))
          : result.flat().filter(([, , value]) => !(Number.isFinite(value) && value >= 0));
      expect(problems).toEqual([]);
    }),
    FUZZ,
  ));

test.each([100, 65_536, Infinity])(
  'in chunks of %d bytes, a line may have 64 KiB and no more',
  async (size) => {
    const withLine = (length: number): Buffer => Buffer.from(`#\n${'#'.repeat(length)}\nrequests 1\n`);
    expect(await read(withLine(65_536), [size])).toEqual([[['requests', '', 1]], []]);
    expect(await read(withLine(65_537), [size])).toBe('the metrics are too large');
  },
);
