import { Logger } from '@nestjs/common';
import { z } from 'zod';
import { readColumn, readColumns } from './json-columns';

const AT = '2026-01-01T00:00:00.000Z';
const Attempt = z.object({ at: z.date(), count: z.number(), endedAt: z.date().optional() });
const read = (schema: z.ZodType, stored: unknown, column = 'attempt'): unknown =>
  readColumn({ id: 'c1', [column]: stored }, column, schema);

let warn: jest.SpyInstance;
beforeEach(() => {
  warn = jest.spyOn(Logger.prototype, 'warn').mockImplementation();
});
afterEach(() => warn.mockRestore());

const [stored, decoded] = [AT, new Date(AT)].map((at) => ({ at, count: 1 }));

test.each([
  ['a record', Attempt, stored, decoded],
  ['an optional time', Attempt, { ...stored, endedAt: AT }, { ...decoded, endedAt: new Date(AT) }],
  ['a list', z.array(Attempt), [stored], [decoded]],
  ['a map', z.record(z.string(), Attempt), { a: stored }, { a: decoded }],
  [
    'an optional part',
    z.object({ a: Attempt.optional(), b: Attempt.optional() }),
    { a: stored },
    { a: decoded },
  ],
  [
    'a map of alternatives',
    z.record(z.string(), z.union([z.object({ id: z.string() }), z.object({ failure: Attempt })])),
    { a: { id: 'x' }, b: { failure: stored } },
    { a: { id: 'x' }, b: { failure: decoded } },
  ],
])('the times in %s become dates, and nothing is logged', (_what, schema, given, expected) => {
  expect(read(schema, given)).toStrictEqual(expected);
  expect(warn).not.toHaveBeenCalled();
});

test('the keys that a later release has added are kept at every depth', () => {
  const given = { later: AT, attempt: { ...stored, later: [1] } };
  expect(read(z.object({ attempt: Attempt }), given)).toStrictEqual({
    later: AT,
    attempt: { ...decoded, later: [1] },
  });
  expect(warn).not.toHaveBeenCalled();
});

test('a value of the wrong type is kept, and logged once without the value', () => {
  const given = { at: AT, count: 'secret' };
  expect(read(Attempt, given, 'first')).toStrictEqual({ at: new Date(AT), count: 'secret' });
  read(Attempt, given, 'first');
  expect(warn.mock.calls).toEqual([
    [expect.any(String), { column: 'first', fault: 'invalid_type at /count/', id: 'c1' }],
  ]);
});

test("a fault inside a map is logged without the map's key, which a tenant may have chosen", () => {
  read(z.object({ byName: z.record(z.string(), Attempt) }), { byName: { shop: { at: AT } } }, 'second');
  expect(warn).toHaveBeenCalledWith(expect.any(String), {
    column: 'second',
    fault: 'invalid_type at /byName/',
    id: 'c1',
  });
});

test('a missing time is an invalid date, and not the present or the epoch', () => {
  const { at } = read(Attempt, { count: 1 }, 'third') as { at: Date };
  expect(at.getTime()).toBeNaN();
  expect(warn).toHaveBeenCalledTimes(1);
});

test.each([['text'], [7], [[1]]])('%j in the place of a record is kept', (given) => {
  expect(read(Attempt, given)).toStrictEqual(given);
});

test('a null column is undefined, and a time column keeps its date', () => {
  const row = { attempt: null, sentAt: new Date(AT), other: 1 };
  expect(readColumns(row, { attempt: Attempt, sentAt: z.date() })).toStrictEqual({
    attempt: undefined,
    sentAt: new Date(AT),
  });
});
