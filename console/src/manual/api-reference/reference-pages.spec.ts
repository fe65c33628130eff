import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Marked } from 'marked';
import { resolveLink } from '../paths';
import { sectionsOf } from '../sections';
import { plainText } from './describe-schema';
import type { OpenApi } from './openapi';
import { referencePages } from './reference-pages';

const ROOT = join(__dirname, '../../../..');
const document = JSON.parse(readFileSync(join(ROOT, 'docs/reference/openapi.json'), 'utf8')) as OpenApi;
const pages = referencePages(document);
const sections = new Map([...pages].map(([path, markdown]) => [path, sectionsOf(markdown)]));
const linksOn = (from: string): { path: string; hash: string }[] =>
  [...(pages.get(from) ?? '').matchAll(/(?<!\\)\]\(([^)]+)\)/g)].map(([, href = '']) =>
    resolveLink(href, from),
  );
const sectionAt = ({ path, hash }: { path: string; hash: string }): string | undefined =>
  sections.get(path)?.find(({ id }) => hash === '' || `#${id}` === hash)?.text;

test('the index leads to a section for each operation, which begins with its request and has an example', () => {
  const requests = Object.entries(document.paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method.toUpperCase()} ${path.replace('/api/v1', '')}`),
  );
  const described = linksOn('api')
    .filter(({ hash }) => hash !== '')
    .map((link) => /^(\S+ \S+) .* curl /.exec(sectionAt(link) ?? '')?.[1]);
  expect(described.sort()).toEqual(requests.sort());
});

test('each link leads to a section of the reference, or to a page of the manual', () => {
  const links = [...pages.keys()].flatMap(linksOn);
  expect(links.filter((link) => sectionAt(link) === undefined && !existsSync(join(ROOT, link.path)))).toEqual(
    [],
  );
});

test.each([
  ['create-tenant', '-d \'{"name":"NAME"}\''],
  ['create-tenant', 'Roles: platform-admin curl'],
  ['create-tenant', 'name · string · Required. At most 63 characters.'],
  ['firstquota-object', 'sizes · map of integer or null'],
  ['update-quota', 'clusters · integer or "default"'],
  ['update-quota', '-d \'{"clusters":1}\''],
  ['delete-tenant', 'Response 204: no body'],
  ['quota-object', 'sizes[].limit · integer or null · Null is no limit.'],
])('the section %s has the text %s', (id, text) => {
  expect(sectionAt({ path: 'api/tenancy', hash: `#${id}` })).toContain(text);
});

test('markup in a description stays text, also in a table', () => {
  const cell = plainText('<img src=x> [a](b) *c* | `<d>|`');
  expect(new Marked().parse(`|H|\n|-|\n|${cell}|`, { async: false })).toContain(
    '<td>&lt;img src=x&gt; [a](b) *c* | <code>&lt;d&gt;|</code></td>',
  );
});
