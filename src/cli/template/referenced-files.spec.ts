import { parseAllDocuments } from 'yaml';
import { clusterNameOf, insidePath, referencedFiles } from './referenced-files';

jest.mock('yaml', () => {
  const actual = jest.requireActual<typeof import('yaml')>('yaml');
  return { ...actual, parseAllDocuments: jest.fn(actual.parseAllDocuments) };
});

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
  expect(insidePath(written)).toBe(path),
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
  ['skipped without the word "file"', 'kind: Workers\nname: w\n', 0, []],
  ['parsed with the word "file"', 'patches: [{file: a.yaml}]\n', 1, ['a.yaml']],
  ['parsed with the word "file" in escapes', 'patches: [{"\\x66ile": a.yaml}]\n', 1, ['a.yaml']],
])('a template is parsed only if it may reference files: %s', (_, text, times, files) => {
  jest.mocked(parseAllDocuments).mockClear();
  expect(referencedFiles(text)).toEqual(files);
  expect(parseAllDocuments).toHaveBeenCalledTimes(times);
});

test('a template over the size limit of the server is not parsed', () => {
  const text = `file: [${'a,'.repeat(500_000)}]`;
  jest.mocked(parseAllDocuments).mockClear();
  expect(referencedFiles(text)).toEqual([]);
  expect(parseAllDocuments).not.toHaveBeenCalled();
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
  ['just text', undefined],
])('the cluster of %p is %p', (text, name) => expect(clusterNameOf(text)).toBe(name));
