/** Each row of the manual's table of credentials has a command with its test, or says what limits the harm. */
import { existsSync, readFileSync } from 'node:fs';
import { CREDENTIALS } from '../support/leak-recipes';

const unending = CREDENTIALS.filter(({ limit }) => limit !== undefined);
const ending = CREDENTIALS.filter(({ limit }) => limit === undefined);

test('the table has both kinds of row, and names each credential once', () => {
  const names = CREDENTIALS.map(({ credential }) => credential);
  expect(names).toEqual([...new Set(names)]);
  expect(ending).toContainEqual(expect.objectContaining({ credential: 'API token' }));
  expect(unending).toContainEqual(expect.objectContaining({ credential: 'etcd CA' }));
});

test.each(ending)('$credential has a command, and its first test takes that from the table', (row) => {
  expect(row.command).toBeDefined();
  expect(row.tests).not.toHaveLength(0);
  expect(row.tests.filter((file) => !file.endsWith('.spec.ts') || !existsSync(file))).toEqual([]);
  const source = readFileSync(row.tests[0] ?? '', 'utf8');
  const expected = ["/support/leak-recipes';", `'${row.credential}'`];
  expect(expected.filter((text) => !source.includes(text))).toEqual([]);
});

test.each(unending)('$credential has no command, and says what limits the harm', ({ limit }) => {
  expect(limit).not.toBe('');
});
