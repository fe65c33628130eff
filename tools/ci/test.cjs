// test.cjs daily|rest|all [JEST ARGUMENTS]: the program behind `npm test`, `npm run test:rest` and `npm run test:all`.
const { spawnSync } = require('node:child_process');
const { buildArgv } = require('jest');
const { pathWith } = require('./programs.cjs');
const { ROOT } = require('./select.cjs');
const { planTest } = require('./plan-test.cjs');

/** @param {string[]} words */
async function main([part = '', ...args]) {
  const { _: positional, testPathPatterns = [] } = await buildArgv(args);
  const { commands, needs } = planTest(part, [...positional.map(String), ...testPathPatterns]);
  const env = { ...process.env, PATH: pathWith(needs) };
  for (const command of commands) {
    // The shell passes the arguments on unchanged.
    const { status } = spawnSync('sh', ['-c', `exec ${command}`, 'sh', ...args], {
      cwd: ROOT,
      env,
      stdio: 'inherit',
    });
    if (status !== 0) {
      process.exit(status ?? 1);
    }
  }
}

void main(process.argv.slice(2));
