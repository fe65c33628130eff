import { readdirSync } from 'node:fs';
import { join } from 'node:path';

const foldersIn = (path: string): string[] =>
  readdirSync(join(__dirname, path), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name);

const MODULES = '../../../src/modules';

test('each folder of pages has the name of a server module', () => {
  const modules = foldersIn(MODULES).flatMap((name) => [name, ...foldersIn(`${MODULES}/${name}`)]);
  expect(foldersIn('.').filter((name) => !modules.includes(name))).toEqual([]);
});
