import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { stringify } from 'yaml';

const cwd = path.resolve(__dirname, '../../monitoring');
const promtool = (...args: string[]): string => execFileSync('promtool', args, { cwd, encoding: 'utf8' });

test.each(['alerts.test.yaml', 'control-plane-alerts.test.yaml'])('%s passes', (file) => {
  expect(promtool('test', 'rules', file)).toContain('SUCCESS');
});

test.each(['dashboard.json', 'control-plane-dashboard.json'])('the queries of %s are valid', (file) => {
  const { panels } = JSON.parse(readFileSync(path.join(cwd, file), 'utf8')) as {
    panels: { targets: { expr: string }[] }[];
  };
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
