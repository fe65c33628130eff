// Fault simulation runs per minute on one core.
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { progress, report } from './measure.mjs';

export const SMOKE = { runs: 2 };

export function run({ runs = 500 } = {}) {
  progress(`Simulating ${runs} runs`);
  const main = path.resolve(import.meta.dirname, '../test/world/main.cjs');
  const output = execFileSync(process.execPath, [main, '--seed', '1', '--histories', `${runs}`], {
    encoding: 'utf8',
  });
  const [, figure] = /: (\d+) per minute and core/.exec(output) ?? [];
  return [report('simulation runs per minute and core', figure, 'target 1,000')];
}
