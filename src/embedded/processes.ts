import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorCode } from './messages';

export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return errorCode(error) === 'EPERM';
  }
}

/** PIDs are reused, so the command line must match too. If it cannot be read, any live process matches. */
export function isRunning(pid: number, command: RegExp): boolean {
  if (!Number.isInteger(pid) || pid <= 0 || !isAlive(pid)) {
    return false;
  }
  const ps = spawnSync('ps', ['-ww', '-o', 'command=', '-p', String(pid)], { encoding: 'utf8' });
  if (ps.error === undefined) {
    return command.test(ps.stdout);
  }
  try {
    return command.test(fs.readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' '));
  } catch {
    return isAlive(pid);
  }
}

/** A text that changes when the process has used more CPU time; empty if that cannot be read. */
export function cpuTimeOf(pid: number | undefined): string {
  try {
    // The command name may contain spaces. User and system time are the 12th and 13th fields after it.
    return fs
      .readFileSync(`/proc/${pid}/stat`, 'utf8')
      .replace(/^.*\) /s, '')
      .split(' ')
      .slice(11, 13)
      .join(' ');
  } catch {
    const ps = spawnSync('ps', ['-o', 'time=', '-p', String(pid)], { encoding: 'utf8' });
    return ps.error === undefined ? ps.stdout.trim() : '';
  }
}

/** Returns when the condition is false or the timeout has passed. */
export async function waitWhile(condition: () => boolean, timeoutMs: number): Promise<void> {
  const deadline = Date.now() + timeoutMs;
  while (condition() && Date.now() < deadline) {
    await sleep(50);
  }
}
