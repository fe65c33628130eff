import fc from 'fast-check';
import {
  chunkSizes,
  corrupt,
  edits,
  FUZZ,
  outcomeOf,
  streamOf,
  unicodeText,
} from '../../../test/support/fuzz';
import { DomainError } from '../../domain/shared/errors';
import { endLine, headLine, readLines, rowLine } from './platform-records-format';

const head = { at: '2026-01-01T00:00:00Z', migrations: ['0001'], published: '7' };
const rows = fc.array(unicodeText.map((name) => JSON.stringify({ name })));
const recordsOf = (all: readonly string[]): Buffer =>
  Buffer.from([headLine(head), ...all.map((row) => rowLine('tenants', row)), endLine(all.length)].join(''));
const read = (records: Buffer, sizes?: number[]) =>
  outcomeOf(readLines(streamOf(records, sizes)), records.length);

test('records are read unchanged from any chunks', () =>
  fc.assert(
    fc.asyncProperty(rows, chunkSizes, async (sent, sizes) => {
      expect(await read(recordsOf(sent), sizes)).toEqual({
        items: [
          { is: 'head', head },
          ...sent.map((row) => ({ is: 'row', table: 'tenants', row })),
          { is: 'end', rows: sent.length },
        ],
      });
    }),
    FUZZ,
  ));

test('corrupted records are read up to the first invalid line, however they are chunked', () =>
  fc.assert(
    fc.asyncProperty(rows, edits, chunkSizes, async (sent, changes, sizes) => {
      const records = corrupt(recordsOf(sent), changes);
      const { items, error } = await read(records, sizes);
      const lines = records.filter((byte) => byte === 10).length;
      expect(error).toEqual(items.length < lines ? expect.any(DomainError) : undefined);
      expect(await read(records)).toEqual({ items, error });
    }),
    FUZZ,
  ));
