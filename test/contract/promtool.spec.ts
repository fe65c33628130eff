import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { stringify } from 'yaml';

const cwd = path.resolve(__dirname, '../../monitoring');
const promtool = (...args: string[]): string => execFileSync('promtool', args, { cwd, encoding: 'utf8' });
const { panels } = JSON.parse(readFileSync(path.join(cwd, 'dashboard.json'), 'utf8')) as {
  panels: { title: string; targets: { expr: string }[] }[];
};

test('alerts fire when they should, and only then', () => {
  expect(promtool('test', 'rules', 'alerts.test.yaml')).toContain('SUCCESS');
});

test('each panel asks what Prometheus understands', () => {
  const rules = panels
    .flatMap(({ targets }) => targets)
    .map(({ expr }, index) => ({
      record: `panel:target${index}`,
      expr,
    }));
  expect(rules.length).toBeGreaterThan(panels.length);
  const dir = mkdtempSync(path.join(tmpdir(), 'quorate-panels-'));
  writeFileSync(path.join(dir, 'panels.yaml'), stringify({ groups: [{ name: 'panels', rules }] }));
  try {
    promtool('check', 'rules', path.join(dir, 'panels.yaml'));
  } finally {
    rmSync(dir, { recursive: true });
  }
});
