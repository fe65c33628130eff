/** Runs a few hundred simulations, and mutants that they must detect. main.cjs runs more. */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { KEPT } from './regression-scenarios';

const HISTORIES = 100;
const LIMIT_MS = 600_000;

/** In a separate process: Jest's promises are twice as slow, and the simulation replaces `Date`. */
function run(...words: readonly string[]): string {
  const main = path.join(__dirname, 'main.cjs');
  const { stdout, stderr } = spawnSync(process.execPath, [main, ...words], { encoding: 'utf8' });
  return stdout + stderr;
}

test(
  `${HISTORIES} histories break nothing, and a broken rule is noticed`,
  () => {
    const told = run('--histories', `${HISTORIES}`, '--mutants');
    expect(told).toMatch(new RegExp(`^${HISTORIES + KEPT.length} passed, 0 failed$`, 'm'));
    expect(told).not.toContain('lived through');
    expect(told).toMatch(/^mutant hungApiIsLoss caught .*keepsAcknowledgedWrites/m);
    expect(told).toMatch(/^mutant inventoryIsProof caught .*keepsAcknowledgedWrites/m);
  },
  LIMIT_MS,
);

test(
  'a broken rule is told as a short story, with the way to see it again',
  () => {
    const told = run('--mutant', 'secondBootstrap', '--seed', '1', '--histories', '20');
    expect(told).toMatch(/^bootstrapsOnce: \S+ was bootstrapped although its cluster has an etcd$/m);
    expect(told).toMatch(/^Again: npm run test:world -- --course '\{.*\}'$/m);
  },
  LIMIT_MS,
);

test(
  'fifty clusters survive a two-hour outage untouched, and the one lost machine is rebuilt after it',
  () => {
    expect(JSON.parse(run('--fleet-outage'))).toEqual({
      untouched: 49,
      createdInOutage: 0,
      rebuilt: 1,
      ready: 50,
      timesOpened: 1,
      stillOpen: 0,
    });
  },
  LIMIT_MS,
);
