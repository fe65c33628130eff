import { isSameObject, readManifest, refOf } from './read-manifest';

const CONFIG = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: b}\n';

test('reads one object per document, expands a List, and skips empty documents', () => {
  const list = `apiVersion: v1\nkind: List\nitems:\n- {apiVersion: x/v1, kind: Y, metadata: {name: z}}\n`;
  const { objects, faults } = readManifest(`${CONFIG}---\n# nothing\n---\n${list}`);
  expect(faults).toEqual([]);
  expect(objects.map(refOf)).toEqual([
    { apiVersion: 'v1', kind: 'ConfigMap', name: 'a', namespace: 'b' },
    { apiVersion: 'x/v1', kind: 'Y', name: 'z' },
  ]);
});

test('parses octal numbers, floats, strings, booleans and null as Kubernetes does', () => {
  const text = `${CONFIG}spec: {mode: 0644, port: 80, share: 1.10, text: "0644", on: true, none: null}\n`;
  expect(readManifest(text).objects[0]?.body['spec']).toEqual({
    mode: 0o644,
    port: 80,
    share: 1.1,
    text: '0644',
    on: true,
    none: null,
  });
});

test.each([
  ['a scalar document', 'just text', 'MANIFEST_OBJECT'],
  ['an object without a name', 'apiVersion: v1\nkind: Pod\n', 'MANIFEST_OBJECT'],
  ['a List with a non-object item', 'apiVersion: v1\nkind: List\nitems: [1]\n', 'MANIFEST_OBJECT'],
  ['an unrendered Helm template', '{{ if .Values.x }}\na: b\n{{ end }}', undefined],
])('%s is refused at its line', (_what, text, code) => {
  const [fault] = readManifest(`${CONFIG}---\n${text}`).faults;
  expect(fault).toMatchObject({ line: expect.any(Number), ...(code !== undefined && { code }) });
});

test.each([
  ['another API version is the same object', { apiVersion: 'apps/v1beta1' }, true, true],
  ['another API group is a different object', { apiVersion: 'extensions/v1' }, true, false],
  ['an explicit default namespace is the same object', { namespace: 'default' }, true, true],
  ['another namespace is a different object', { namespace: 'shop' }, true, false],
  ['a namespace on a cluster-scoped kind is the same object', { namespace: 'shop' }, false, true],
  ['another name is a different object', { name: 'b' }, false, false],
])('a reference with %s', (_what, over, namespaced, isSame) => {
  const ref = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' };
  expect(isSameObject(ref, { ...ref, ...over }, namespaced)).toBe(isSame);
});
