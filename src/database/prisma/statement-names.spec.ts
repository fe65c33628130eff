import { statementNames } from './statement-names';

test('the first 500 distinct statements get stable unique names, and later ones none', () => {
  const nameOf = statementNames();
  const nameAll = () =>
    Array.from({ length: 600 }, (_, index) => nameOf({ sql: `SELECT $1 + ${index}`, args: [1] }));
  const names = nameAll();
  expect(new Set(names.slice(0, 500)).size).toBe(500);
  expect(new Set(names.slice(500))).toEqual(new Set(['']));
  expect(nameAll()).toEqual(names);
});

test.each([
  ['SELECT 1', 0, 's0'],
  ['\n  WITH a AS (SELECT 1) SELECT * FROM a', 0, 's0'],
  ['SELECT 1; SELECT 2', 0, ''],
  ['BEGIN', 0, ''],
  ['SELECT', 100, ''],
])('%j with %i parameters gets the name %j', (sql, length, name) => {
  expect(statementNames()({ sql, args: Array.from({ length }) })).toBe(name);
});
