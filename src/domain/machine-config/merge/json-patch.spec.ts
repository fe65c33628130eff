import { DomainError } from '../../shared/errors';
import { applyPatch } from './apply-patch';
import { parseConfigDocuments, printConfigDocuments } from '../config-document';

const CONFIG = 'machine: {certSANs: [a, b], nodeLabels: {x/y: "1", t~: "2"}, files: [{path: /a}]}';

const patched = (patch: string, base = CONFIG): unknown =>
  parseConfigDocuments(printConfigDocuments(applyPatch(parseConfigDocuments(base), patch)));

function refusal(patch: string, base = CONFIG): string {
  try {
    patched(patch, base);
  } catch (error) {
    return error instanceof DomainError ? `${error.code}: ${error.message}` : String(error);
  }
  return 'accepted';
}

const machine = (over: Record<string, unknown>): unknown => [
  {
    machine: {
      certSANs: ['a', 'b'],
      nodeLabels: { 'x/y': '1', 't~': '2' },
      files: [{ path: '/a' }],
      ...over,
    },
  },
];

it.each([
  ['add creates a member', '[{op: add, path: /machine/env, value: {A: "1"}}]', { env: { A: '1' } }],
  [
    'add overwrites an existing member',
    '[{op: add, path: /machine/certSANs, value: [c]}]',
    { certSANs: ['c'] },
  ],
  [
    'add at "-" appends to a list',
    '[{op: add, path: /machine/certSANs/-, value: c}]',
    { certSANs: ['a', 'b', 'c'] },
  ],
  [
    'add at an index inserts into a list',
    '[{op: add, path: /machine/certSANs/0, value: c}]',
    { certSANs: ['c', 'a', 'b'] },
  ],
  [
    'add at the list length appends',
    '[{op: add, path: /machine/certSANs/2, value: c}]',
    { certSANs: ['a', 'b', 'c'] },
  ],
  ['remove deletes a list element', '[{op: remove, path: /machine/certSANs/0}]', { certSANs: ['b'] }],
  [
    '~1 in a path matches a slash in a key',
    '[{op: remove, path: /machine/nodeLabels/x~1y}]',
    { nodeLabels: { 't~': '2' } },
  ],
  [
    '~0 in a path matches a tilde in a key',
    '[{op: remove, path: /machine/nodeLabels/t~0}]',
    { nodeLabels: { 'x/y': '1' } },
  ],
  [
    'replace reaches a field inside a list element',
    '[{op: replace, path: /machine/files/0/path, value: /b}]',
    { files: [{ path: '/b' }] },
  ],
  [
    'move reorders a list',
    '[{op: move, from: /machine/certSANs/0, path: /machine/certSANs/1}]',
    { certSANs: ['b', 'a'] },
  ],
  [
    'copy duplicates a mapping',
    '[{op: copy, from: /machine/nodeLabels, path: /machine/nodeAnnotations}]',
    { nodeAnnotations: { 'x/y': '1', 't~': '2' } },
  ],
  [
    'a passing test lets later operations run',
    '[{op: test, path: /machine/certSANs, value: [a, b]}, {op: remove, path: /machine/certSANs}]',
    { certSANs: undefined },
  ],
  [
    'a patch in JSON syntax is applied',
    ' [{"op": "add", "path": "/machine/time", "value": {"disabled": true}}]',
    { time: { disabled: true } },
  ],
  [
    'an octal number keeps its notation',
    '[{op: add, path: /machine/files/0/permissions, value: 0o644}]',
    undefined,
  ],
])('%s', (_, patch, over) => {
  if (over === undefined) {
    expect(printConfigDocuments(applyPatch(parseConfigDocuments(CONFIG), patch))).toContain('0o644');
    return;
  }
  expect(patched(patch)).toEqual(machine(over));
});

it.each([
  ['[{op: add, path: /a/b, value: 1}]', 'operation 0 (add /a/b): "a" not found'],
  ['[{op: remove, path: /machine/env}]', 'operation 0 (remove /machine/env): "env" not found'],
  ['[{op: replace, path: /machine/env, value: 1}]', 'operation 0 (replace /machine/env): "env" not found'],
  [
    '[{op: add, path: /machine/certSANs/3, value: c}]',
    'operation 0 (add /machine/certSANs/3): "3" not found',
  ],
  [
    '[{op: add, path: /machine/certSANs/01, value: c}]',
    'operation 0 (add /machine/certSANs/01): "01" is not a valid list index',
  ],
  [
    '[{op: add, path: /machine, value: {}}, {op: test, path: /machine, value: 1}]',
    'operation 1 (test /machine)',
  ],
  ['[{op: remove, path: ""}]', 'the whole config cannot be removed'],
  ['[{op: replace, path: "", value: 1}]', 'the result is not a mapping'],
  ['[{op: move, from: /machine, path: /machine/a}]', 'a value cannot move into itself'],
  ['[{op: add, path: /machine/a}]', 'value is missing'],
  ['[{op: add, path: machine, value: 1}]', 'path must be a JSON pointer'],
  ['[{op: add, path: /a~2, value: 1}]', 'path must be a JSON pointer'],
  ['[{op: merge, path: /machine, value: 1}]', 'op must be one of'],
  ['[{op: copy, path: /machine}]', 'from must be a JSON pointer'],
  ['[text]', 'op must be one of'],
  // Properties that every JavaScript object inherits are not fields of a config.
  ['[{op: add, path: /constructor/prototype/x, value: 1}]', '"constructor" not found'],
  ['[{op: test, path: /__proto__, value: {}}]', '"__proto__" not found'],
])('refuses %s', (patch, expected) => {
  expect(refusal(patch)).toContain(`JSON_PATCH_REFUSED: `);
  expect(refusal(patch)).toContain(expected);
});

it('treats __proto__ as an ordinary key', () => {
  const text = printConfigDocuments(
    applyPatch(parseConfigDocuments(CONFIG), '[{op: add, path: /machine/__proto__, value: {polluted: "1"}}]'),
  );
  expect(text).toContain('__proto__:');
  expect(({} as { polluted?: string }).polluted).toBeUndefined();
});

it('applies all of its operations or none', () => {
  const documents = parseConfigDocuments(CONFIG);
  const before = printConfigDocuments(documents);
  expect(() =>
    applyPatch(documents, '[{op: remove, path: /machine/files}, {op: remove, path: /machine/files}]'),
  ).toThrow('operation 1');
  expect(printConfigDocuments(documents)).toBe(before);
});

it('refuses copy operations that grow a config exponentially', () => {
  const copies = Array.from({ length: 40 }, (_, i) => `{op: copy, from: /machine, path: /machine/c${i}}`);
  expect(refusal(`[${copies.join(', ')}]`)).toMatch(/operation \d+ .*copies more than 10000 values/);
});

it('applies only to single-document configs, as in Talos', () => {
  const base = `${CONFIG}\n---\napiVersion: v1alpha1\nkind: HostnameConfig\nhostname: a`;
  expect(refusal('- {op: add, path: /machine/a, value: 1}', base)).toBe(
    'JSON_PATCH_UNSUPPORTED: JSON6902 patches are not supported for multi-document machine configuration',
  );
});
