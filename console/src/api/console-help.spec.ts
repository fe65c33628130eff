import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CONSOLE_HELP, helpOf, plainRefusal } from './console-help';

test('each code that has advice for the console is one that the server sends', () => {
  const reference = readFileSync(join(__dirname, '../../../docs/reference/problems.md'), 'utf8');
  expect(Object.keys(CONSOLE_HELP).filter((code) => !new RegExp(`\\b${code}\\b`).test(reference))).toEqual(
    [],
  );
});

test('any other code keeps the advice of the server', () => {
  expect(helpOf({ code: 'OTHER', help: 'Wait.' })).toBe('Wait.');
});

test.each([
  ['role viewer may not rotate-ca cluster', 'The role viewer does not allow this'],
  ['the cluster is paused', 'the cluster is paused'],
])('the refusal "%s" is shown as "%s"', (reason, shown) => {
  expect(plainRefusal(reason)).toBe(shown);
});

/** Only a program's own request can cause these. */
const NOT_IN_THE_CONSOLE = ['BODY_MALFORMED', 'MEDIA_TYPE_UNSUPPORTED', 'TOKEN_MISSING'];

test('no advice in the console names a field or a header of the API', () => {
  const reference = readFileSync(join(__dirname, '../../../docs/reference/problems.md'), 'utf8');
  const rows = [...reference.matchAll(/^\| `(\w+)` \|.*\| (.*) \|$/gm)];
  const naming = rows
    .filter(([, code = '', help = '']) => /\w\[]|\b[a-z]+[A-Z][a-z]|ETag|header/.test(helpOf({ code, help })))
    .map(([, code]) => code);
  expect(naming).toEqual(NOT_IN_THE_CONSOLE);
});
