import { clusterNameOf, referencedFiles } from './referenced-files';

test.each([
  ['patches/a.yaml', 'patches/a.yaml'],
  ['./patches//a.yaml', 'patches/a.yaml'],
  ['patches/../a.yaml', 'a.yaml'],
  ['../a.yaml', undefined],
  ['a/../../b', undefined],
  ['/etc/passwd', undefined],
  ['~/x', undefined],
  ['C:\\x', undefined],
  ['https://x/y', undefined],
  ['a\\b', undefined],
  ['.', undefined],
])('the path %p resolves inside the template folder to %p', (written, path) =>
  expect(referencedFiles(`patches: [{file: ${JSON.stringify(written)}}]`)[0]).toBe(path),
);

test('only patches, manifests and health checks reference files', () => {
  const text = `
kind: Cluster
name: shop
kubernetes:
  manifests: [{name: m, file: manifests/m.yaml}]
  healthchecks: [{name: h, file: checks/h.yaml}]
patches:
  - &shared {name: a, file: patches/a.yaml}
  - inline: {machine: {files: [{file: not-this.yaml}]}, patches: [{file: nor-this.yaml}]}
---
kind: Workers
patches: [{file: patches/b.yaml}, {file: ./patches/a.yaml}]
other: {file: nor-that.yaml}
`;
  expect(referencedFiles(text)).toEqual([
    'patches/a.yaml',
    'manifests/m.yaml',
    'checks/h.yaml',
    'patches/b.yaml',
  ]);
});

test.each([
  ['a key with escapes', 'patches: [{"\\x66ile": a.yaml}]\n', 'a.yaml'],
  ['CR line ends', 'kind: Workers\rpatches:\r  - file: a.yaml\r', 'a.yaml'],
  ['a merge key', 'x: &x {patches: [{file: a.yaml}]}\n<<: *x\n', 'a.yaml'],
  ['a name that looks like a number', 'patches: [{file: 007}]', '007'],
])('a template with %s references its file', (_, text, file) => {
  expect(referencedFiles(text)).toEqual([file]);
});

test('a template over the size limit of the server references no files', () => {
  expect(referencedFiles(`patches: [{file: a.yaml}, ${'a,'.repeat(500_000)}]`)).toEqual([]);
});

test('aliases are followed, and invalid YAML references no files', () => {
  expect(referencedFiles('x: &p [{file: a.yaml}]\npatches: *p\n')).toEqual(['a.yaml']);
  expect(referencedFiles('a: [b')).toEqual([]);
  expect(referencedFiles('\tx: 1')).toEqual([]);
  expect(referencedFiles('')).toEqual([]);
});

test.each([
  ['kind: Cluster\nname: shop\n', 'shop'],
  ['\uFEFFkind: Cluster\r\nname: shop\r\n---\r\nkind: Workers\r\nname: w\r\n', 'shop'],
  ['kind: Cluster\nname: a\n---\nkind: Cluster\nname: b\n', undefined],
  ['kind: Workers\nname: w\n', undefined],
  ['kind: Cluster\rname: 007\r', '007'],
  ['just text', undefined],
])('the cluster of %p is %p', (text, name) => expect(clusterNameOf(text)).toBe(name));
