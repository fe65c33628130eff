/** Every alert has a runbook section and a test. test/contract runs those tests with promtool. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { parse } from 'yaml';

interface Rule {
  readonly alert?: string;
  readonly expr: string;
}

const read = (file: string): string => readFileSync(path.resolve(__dirname, '../..', file), 'utf8');
describe.each(['alerts', 'control-plane-alerts'])('%s', (name) => {
  const { groups } = parse(read(`monitoring/${name}.yaml`)) as { groups: { rules: Rule[] }[] };
  const alerts = groups.flatMap(({ rules }) => rules.flatMap(({ alert }) => alert ?? []));

  test('alerts and sections of the guide match one to one', () => {
    const sections = [...read(`docs/how-to/${name}.md`).matchAll(/^## (.*)$/gm)].map(([, title]) => title);
    expect(sections).toEqual(alerts);
  });

  test('each alert has a test', () => {
    expect(alerts.filter((alert) => !read(`monitoring/${name}.test.yaml`).includes(alert))).toEqual([]);
  });
});
