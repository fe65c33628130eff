import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { manualUrlFor, PRIVATE_CA, TOPICS } from './topics';

test('each page that the console links to is in the manual', () => {
  const files = [PRIVATE_CA.replace('/manual/', ''), ...TOPICS.map(([, page]) => `docs/how-to/${page}.md`)];
  expect(files.filter((file) => !existsSync(join(__dirname, '../../..', file)))).toEqual([]);
});

test.each([
  ['/t/acme/clusters/shop/backups', 'backups'],
  ['/t/acme/clusters/backups', 'credentials'],
  ['/platform/upgrades', 'operate'],
  ['/t/acme', 'console'],
])('the help for %s is the page %s', (path, page) => {
  expect(manualUrlFor(path)).toBe(`/manual/docs/how-to/${page}.md`);
});
