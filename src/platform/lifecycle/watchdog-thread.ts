/** The thread behind `startWatchdog`. It uses nothing that needs the main thread's event loop, such as `console`. */
import { writeSync } from 'node:fs';
import { Session, type Debugger } from 'node:inspector';
import { setTimeout as sleep } from 'node:timers/promises';
import { workerData } from 'node:worker_threads';
import type { WatchdogSettings } from './watchdog';

/** The level of `fatal` in the server's JSON log. */
const FATAL = 60;
/** sysexits' EX_SOFTWARE. */
const EXIT_CODE = 70;
const MAX_FRAMES = 20;
const MAX_STEPS = 20;
/** Native code cannot be interrupted, so each request to the main thread gets this long. */
const INTERRUPT_MS = 5_000;

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

async function untilBlocked({ limitMs, intervalMs, heartbeats }: WatchdogSettings): Promise<void> {
  for (let blockedMs = 0; blockedMs < limitMs;) {
    const beats = Atomics.load(heartbeats, 0);
    const cpu = cpuMs();
    await sleep(intervalMs);
    // The figure covers all threads, so the cap keeps busy ones from shortening the limit.
    blockedMs = Atomics.load(heartbeats, 0) === beats ? blockedMs + Math.min(cpuMs() - cpu, intervalMs) : 0;
  }
}

function framesAfter(session: Session, command: 'pause' | 'stepInto'): Promise<Debugger.CallFrame[]> {
  return new Promise((resolve) => {
    session.once('Debugger.paused', ({ params }) => resolve(params.callFrames.slice(0, MAX_FRAMES)));
    session.post(`Debugger.${command}`);
  });
}

/**
 * Pauses the main thread and returns its call stack, which has no arguments or other values. Between two promise
 * callbacks the stack has only Node's own frames, so it steps on to the next callback.
 */
async function readStack(session: Session): Promise<string[]> {
  const scripts = new Map<string, string>();
  const urlOf = ({ location }: Debugger.CallFrame): string => scripts.get(location.scriptId) ?? '';
  session.on('Debugger.scriptParsed', ({ params }) => scripts.set(params.scriptId, params.url));
  session.post('Debugger.enable');
  let frames = await framesAfter(session, 'pause');
  for (let n = 0; n < MAX_STEPS && frames.every((frame) => urlOf(frame).startsWith('node:')); n++) {
    frames = await framesAfter(session, 'stepInto');
  }
  return frames.map(
    (frame) => `${frame.functionName || '<anonymous>'} (${urlOf(frame)}:${frame.location.lineNumber + 1})`,
  );
}

async function watch(settings: WatchdogSettings): Promise<void> {
  await untilBlocked(settings);
  const session = new Session();
  try {
    session.connectToMainThread();
    const stack = await Promise.race([readStack(session), sleep(INTERRUPT_MS, [])]);
    const msg = `the event loop has been blocked for ${settings.limitMs / 1000} s of CPU time; exiting`;
    const line = { level: FATAL, time: new Date(), pid: process.pid, context: 'Watchdog', stack, msg };
    writeSync(1, `${JSON.stringify(line)}\n`);
  } finally {
    // The first process of a container ignores its own SIGKILL, so the main thread is told to exit first.
    session.post('Runtime.evaluate', { expression: `process.reallyExit(${EXIT_CODE})` });
    await sleep(INTERRUPT_MS);
    process.kill(process.pid, 'SIGKILL');
  }
}

void watch(workerData as WatchdogSettings);
