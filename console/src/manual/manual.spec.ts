/** Checks the navigation, the search and the links against the manual itself. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Marked, type MarkedToken } from 'marked';
import { contentsOf } from './contents';
import { INDEX, resolveLink, urlOf } from './paths';
import { indexManual } from './search-index';
import { sectionsOf } from './sections';
import { manualUrlFor, PRIVATE_CA, SIGN_IN_HELP, TOPICS } from './topics';

const ROOT = join(__dirname, '../../..');
const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const paths = readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.md'))
  .map((file) => `docs/${file}`)
  .concat('README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'SECURITY.md');
const pages = new Map(paths.map((path) => [path, sectionsOf(read(path))]));

function exists({ path, hash }: { path: string; hash: string }): boolean {
  const sections = pages.get(path);
  return sections === undefined
    ? existsSync(join(ROOT, path))
    : hash === '' || sections.some(({ id }) => `#${id}` === hash);
}

function linksOn(path: string): { path: string; hash: string }[] {
  const found: string[] = [];
  const marked = new Marked();
  void marked.walkTokens(marked.lexer(read(path)), (any) => {
    const token = any as MarkedToken;
    found.push(...(token.type === 'link' || token.type === 'image' ? [token.href] : []));
  });
  return found.filter((href) => !/^\w+:/.test(href)).map((href) => resolveLink(href, path));
}

test('a page splits at its headings into text without markup, and repeated headings get distinct IDs', () => {
  const page =
    '# Back `up`\n\nRun [it](x.md) **now**.\n\n## Limits\n\n- a <b>\n- c\n\n## Limits\n\n|H|I|\n|-|-|\n|d|`e`|\n';
  expect(sectionsOf(page)).toEqual([
    { id: 'back-up', depth: 1, title: 'Back up', text: 'Run it now.' },
    { id: 'limits', depth: 2, title: 'Limits', text: 'a c' },
    { id: 'limits-1', depth: 2, title: 'Limits', text: 'd · e' },
  ]);
});

test('each relative link in the manual leads to a file, and to a heading that it has', () => {
  const broken = paths.flatMap((from) =>
    linksOn(from)
      .filter((link) => !exists(link))
      .map(({ path, hash }) => `${from} -> ${path}${hash}`),
  );
  expect(broken).toEqual([]);
});

describe('the navigation', () => {
  const links = contentsOf(read(INDEX), (path) => pages.get(path))
    .flatMap(({ tasks }) => tasks)
    .flatMap((task) => task.links);

  test('labels a link with the title of its page or section', () => {
    expect(links).toContainEqual({ label: 'Troubleshooting', url: '/manual/docs/troubleshooting.md' });
    expect(links).toContainEqual({ label: 'Quick start', url: '/manual/README.md#quick-start' });
  });

  test('has each page, and the list of decisions has each decision', () => {
    const listed = new Set([
      ...links.map(({ url }) => url.split('#')[0]),
      ...[INDEX, ...linksOn('docs/adr/README.md').map(({ path }) => path)].map(urlOf),
    ]);
    expect(paths.filter((path) => !listed.has(urlOf(path)))).toEqual([]);
  });
});

describe('the search', () => {
  const indexed = indexManual(pages);

  test.each([
    ['kubeconfig', 'docs/how-to/credentials.md'],
    ['How do I restore a backup?', 'docs/how-to/backups.md#restore-a-backup'],
    ['NOSPACE', 'docs/how-to/etcd-maintenance.md#recovery-from-nospace'],
    ['maintenance win', 'docs/how-to/maintenance.md#set-a-maintenance-window'],
    ['pgbauncer', 'docs/how-to/deploy.md#pgbouncer'],
  ])('for "%s" has %s among its first three matches', async (query, target) => {
    const first = (await indexed)(query).slice(0, 3);
    expect(first.map(({ url }) => url)).toContainEqual(expect.stringContaining(urlOf(target)));
  });

  test('names the section and page of a match, and shows the text around the word', async () => {
    const [match] = (await indexed)('noeviction');
    expect(match).toMatchObject({ title: 'Redis', page: 'Deploy to production' });
    const [deep] = (await indexed)('sentinelPassword');
    expect(deep?.excerpt).toMatch(/^….*sentinelPassword/);
  });

  test.each(['xqzjvk', '((', 'the'])('for "%s" has no match', async (query) => {
    expect((await indexed)(query)).toEqual([]);
  });
});

describe('the help links', () => {
  test('lead to headings of the manual', () => {
    const urls = [PRIVATE_CA, SIGN_IN_HELP, ...TOPICS.map(([, topic]) => urlOf(`docs/how-to/${topic}`))];
    expect(urls.filter((url) => !exists(resolveLink(url.replace('/manual/', ''), '')))).toEqual([]);
  });

  test.each([
    ['/t/acme/clusters/shop/backups', 'backups.md'],
    ['/t/acme/clusters/shop', 'monitoring.md#read-the-verdict'],
    ['/t/acme/clusters/backups', 'monitoring.md#read-the-verdict'],
    ['/t/acme/clusters/shop/machines', 'pools.md'],
    ['/t/acme/machines/add', 'machines.md#join-a-machine'],
    ['/t/acme/audit', 'audit-log.md'],
    ['/t/usage', 'console.md'],
    ['/platform/upgrades', 'operate.md#upgrade-the-fleet'],
    ['/platform/clusters/acme/logs', 'repair-a-control-plane.md'],
    ['/platform/clusters/acme/shop/logs', 'monitoring.md#read-logs'],
  ])('of %s open %s', (path, topic) => {
    expect(manualUrlFor(path)).toBe(`/manual/docs/how-to/${topic}`);
  });
});
