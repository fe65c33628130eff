import { A_SPEC } from '../../../test/support/a-cluster';
import { differsOnlyInFormat } from './differs-in-format';

const withPatch = (content: string) => ({ ...A_SPEC, patches: [{ name: 'p', content }] });

test.each([
  ['a:\n  b: "1"\n  c: x\n', "# Why.\n---\na: { c: 'x', b: '1' }\r\n", true],
  ['a: [x, y]\nb: [x, y]', 'a: &list [x, y]\nb: *list', true],
  ['a: "one\\ntwo\\n"', 'a: |\n  one\n  two\n', true],
  ['a: [x, y]', 'a: [y, x]', false],
  ['a: 1\n---\nb: 2', 'b: 2\n---\na: 1', false],
  ['a: 1\n---\nb: 2', 'a: 1', false],
  ['a: 1', 'a: 1\n---\nb: 2', false],
  ['a: 1\n---\n# Nothing.\n---\nb: 2', 'a: 1\n---\nb: 2\n---\n', true],
  ['a: 1', 'a: "1"', false],
  ['a: 1.10', 'a: 1.1', false],
  ['a: 0o644', 'a: 0644', false],
  ['a: yes', 'a: "yes"', false],
  ['a: 12345678901234567890', 'a: 12345678901234567891', false],
  ['a: |\n  one\n', 'a: |-\n  one\n', false],
  ['a: [', 'a:  [', false],
])('a patch changed from %j to %j is only reformatted: %s', (before, after, expected) => {
  expect(differsOnlyInFormat(withPatch(before), withPatch(after))).toBe(expected);
});

test('a label named content is no patch', () => {
  const labelled = (content: string) => ({ ...A_SPEC, labels: { content } });
  expect(differsOnlyInFormat(labelled('a'), labelled('"a"'))).toBe(false);
});
