// npm run test:soak: new random seeds, and the long form of the slow suites. Every part runs, and every failure is reported.
import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { runSuites } from './ci/run-suites.cjs';
import { SUITES } from './ci/suites.cjs';

const SOAKED = SUITES.filter(({ soak }) => soak);

const USAGE = `npm run test:soak -- [--seed N] [--runs N] [--simulation-only]

  --seed             the first seed (default: a new one, which is printed)
  --runs             how many simulation runs (default: 2000); each parser property gets five times as many inputs
  --simulation-only  skip the parser fuzzing, and these suites: ${SOAKED.map(({ name }) => name).join(', ')}

Those suites need root, and the programs that tools/ci/suites.cjs lists. .ci/run full installs them.`;

/** @returns {{ seed: number, runs: number, simulationOnly: boolean }} */
function readOptions() {
  try {
    const { values } = parseArgs({
      options: { seed: { type: 'string' }, runs: { type: 'string' }, 'simulation-only': { type: 'boolean' } },
    });
    const seed = Number(values.seed ?? randomInt(10_000, 1_000_000_000));
    const runs = Number(values.runs ?? 2000);
    if (![seed, runs].every((value) => Number.isSafeInteger(value) && value > 0)) {
      throw new Error('--seed and --runs must be positive integers');
    }
    return { seed, runs, simulationOnly: values['simulation-only'] === true };
  } catch (error) {
    console.error(`${error.message}\n\n${USAGE}`);
    return process.exit(2);
  }
}

/**
 * @param {string[]} args
 * @param {Record<string, string>} [env]
 * @returns {Promise<boolean>} whether the script succeeded
 */
function runScript(args, env = {}) {
  const cwd = path.resolve(import.meta.dirname, '..');
  const child = spawn(process.execPath, args, { cwd, stdio: 'inherit', env: { ...process.env, ...env } });
  return new Promise((resolve) => child.once('close', (code) => resolve(code === 0)));
}

const { seed, runs, simulationOnly } = readOptions();
const repeat = `npm run test:soak -- --seed ${seed} --runs ${runs}`;
console.log(`Seed ${seed}. To repeat this run: ${repeat}`);

const perCore = Math.ceil(runs / availableParallelism());
const results = await Promise.all(
  Array.from({ length: Math.ceil(runs / perCore) }, (_, core) => {
    const offset = core * perCore;
    const count = Math.min(perCore, runs - offset);
    return runScript(['test/world/main.cjs', '--all', `--seed=${seed + offset}`, `--histories=${count}`]);
  }),
);
if (!simulationOnly) {
  const fuzz = [
    '--testTimeout=3600000',
    '--selectProjects',
    'unit',
    '--findRelatedTests',
    'test/support/fuzz.ts',
  ];
  const inputs = { FUZZ_SEED: String(seed), FUZZ_RUNS: String(5 * runs) };
  results.push(await runScript(['node_modules/jest/bin/jest.js', ...fuzz], inputs));
  Object.assign(process.env, { QUORATE_SOAK: '1', E2E_SEED: String(seed), NETWORK_TEST_LONG: 'true' });
  const { ok, report } = await runSuites(SOAKED);
  console.log(report);
  results.push(ok);
}
if (results.includes(false)) {
  console.error(`The soak test failed. To repeat it: ${repeat}`);
  process.exitCode = 1;
}
