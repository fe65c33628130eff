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

test.each([0, 100])('a statement with %i parameters stays unnamed', (length) => {
  expect(statementNames()({ sql: 'SELECT', args: Array.from({ length }) })).toBe('');
});
