import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const LIMIT_MS = 600;
/** A thread needs compiled code. */
const WATCHDOG = path.resolve(__dirname, '../../../dist/platform/lifecycle/watchdog.js');

function run(script: string) {
  const start = `require(${JSON.stringify(WATCHDOG)}).startWatchdog(${LIMIT_MS});
    const work = (ms) => { const cpu = () => { const { user, system } = process.cpuUsage(); return user + system; }; for (const end = cpu() + ms * 1000; cpu() < end; ); };`;
  const child = spawn(process.execPath, ['-e', `${start}\n${script}`], { timeout: 100_000 });
  const ended = Promise.all([once(child, 'exit'), text(child.stdout)]);
  return { child, ended: ended.then(([[code], log]) => ({ code: code as number | null, log })) };
}

test.each([
  ['an endless loop', 'function culprit() { for (;;); }'],
  ['an endless chain of promises', 'async function culprit() { for (;;) await null; }'],
  ['a regular expression that backtracks', "function culprit() { /(a+)+$/.test('a'.repeat(60) + '!'); }"],
])('%s ends the process with a fatal log line', async (_, culprit) => {
  const { code, log } = await run(`${culprit}; culprit();`).ended;
  expect(code).toBe(70);
  expect(JSON.parse(log)).toMatchObject({
    level: 60,
    msg: 'the event loop has been blocked for 0.6 s of CPU time; exiting',
    stack: expect.arrayContaining([expect.stringMatching(/^culprit \(.*:3\)$/)]),
  });
});

test.each([
  [
    'waits without using CPU',
    `Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${3 * LIMIT_MS})`,
  ],
  [
    'is busy but yields',
    `(async () => { for (let i = 0; i < 20; i++) { work(50); await new Promise(setImmediate); } })()`,
  ],
])('a process that %s for longer than the limit keeps running', async (_, script) => {
  expect(await run(script).ended).toEqual({ code: 0, log: '' });
});

test('a process that is suspended in the middle of a computation keeps running', async () => {
  const { child, ended } = run(`setTimeout(() => { console.error('working'); work(200); }, 300)`);
  await once(child.stderr, 'data');
  child.kill('SIGSTOP');
  await sleep(3 * LIMIT_MS);
  child.kill('SIGCONT');
  expect(await ended).toEqual({ code: 0, log: '' });
});
