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
])('%p -> %p', (written, path) => expect(insidePath(written)).toBe(path));

test('files are named by patches, manifests and health checks, and nowhere else', () => {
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
  ['a key without the word', 'kind: Workers\nname: w\n', 0, []],
  ['the word', 'patches: [{file: a.yaml}]\n', 1, ['a.yaml']],
  ['the word in escapes', 'patches: [{"\\x66ile": a.yaml}]\n', 1, ['a.yaml']],
])('a text is parsed for the files it may name: %s', (_, text, times, files) => {
  jest.mocked(parseAllDocuments).mockClear();
  expect(referencedFiles(text)).toEqual(files);
  expect(parseAllDocuments).toHaveBeenCalledTimes(times);
});

test('what the server refuses for its size is not parsed here', () => {
  const text = `file: [${'a,'.repeat(500_000)}]`;
  jest.mocked(parseAllDocuments).mockClear();
  expect(referencedFiles(text)).toEqual([]);
  expect(parseAllDocuments).not.toHaveBeenCalled();
});

test('aliases are followed; what is no YAML names nothing', () => {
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
