// test.cjs daily|rest|all [JEST ARGUMENTS]: the program behind `npm test`, `npm run test:rest` and `npm run test:all`.
const { spawn } = require('node:child_process');
const { once } = require('node:events');
const { buildArgv } = require('jest');
const { pathWith } = require('./programs.cjs');
const { ROOT } = require('./select.cjs');
const { planTest } = require('./plan-test.cjs');

/** @param {string[]} words */
async function main([part = '', ...args]) {
  const { _: positional, testPathPatterns = [], testNamePattern, selectProjects } = await buildArgv(args);
  const patterns = [...positional.map(String), ...testPathPatterns];
  const { commands, needs } = planTest(part, { patterns, testNamePattern, selectProjects });
  const env = { ...process.env, PATH: pathWith(needs) };
  for (const command of commands) {
    // The shell passes the arguments on unchanged.
    const child = spawn('sh', ['-c', `exec ${command}`, 'sh', ...args], { cwd: ROOT, env, stdio: 'inherit' });
    process.on('exit', () => child.kill());
    const [code] = await once(child, 'exit');
    if (code !== 0) {
      process.exit(code ?? 1);
    }
  }
}

// An exit stops the command.
for (const signal of ['SIGINT', 'SIGTERM']) {
  process.on(signal, () => process.exit(130));
}

void main(process.argv.slice(2));
