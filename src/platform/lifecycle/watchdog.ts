/**
 * Ends a process whose event loop is blocked, so that its supervisor restarts it. The limit is CPU time: a suspended or
 * starved process is not at fault, and a restart would not help it.
 */
import path from 'node:path';
import { Worker } from 'node:worker_threads';

export interface WatchdogSettings {
  readonly limitMs: number;
  readonly intervalMs: number;
  /** The event loop adds one to this shared counter at each interval. */
  readonly heartbeats: Int32Array;
}

const BLOCKED_LIMIT_MS = 30_000;
const CHECKS_PER_LIMIT = 30;

export function startWatchdog(limitMs: number = BLOCKED_LIMIT_MS): void {
  const settings: WatchdogSettings = {
    limitMs,
    intervalMs: limitMs / CHECKS_PER_LIMIT,
    heartbeats: new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)),
  };
  setInterval(() => Atomics.add(settings.heartbeats, 0, 1), settings.intervalMs).unref();
  new Worker(path.join(__dirname, 'watchdog-thread.js'), { workerData: settings }).unref();
}
