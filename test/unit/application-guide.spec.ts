import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseTemplate } from '../../src/domain/templates/parse-template';
import { commandsOf, savedFiles } from '../talos/agent-mode/application-guide';

const read = (path: string): string => readFileSync(join(__dirname, '../..', path), 'utf8');

test('the Talos test runs the commands of every section of the guide to a first application', () => {
  const stage = read('test/talos/agent-mode/application.ts');
  const titles = [...read('docs/how-to/first-application.md').matchAll(/^## (.*)/gm)].map(
    ([, title = '']) => title,
  );
  expect(titles).toContain('Run the application');
  expect(titles.filter((title) => commandsOf(title) === '' || !stage.includes(`'${title}'`))).toEqual([]);
});

test("the guide's template is valid with the test's versions and patch, and with the pool for Longhorn", () => {
  const options = {
    talosVersion: '1.14.2',
    kubernetesVersion: '1.34.3',
    patches: ['machine: {time: {servers: [a.test]}}'],
  };
  const storage = /```yaml\n(kind: Workers.*?)```/s.exec(read('docs/how-to/add-ons.md'))?.[1];
  const { spec, violations } = parseTemplate({
    text: `${savedFiles(options)['cluster.yaml']}---\n${storage}`,
  });
  expect(violations).toEqual([]);
  expect(spec).toMatchObject({ talosVersion: '1.14.2', features: { serviceAddresses: 1 } });
});
