/** The temporary directory of a restore drill. It holds decrypted etcd data, so it must not outlive the worker. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { lstat, mkdtemp, readdir, rm } from 'node:fs/promises';
import net from 'node:net';
import path from 'node:path';
import { programEnvironment } from '../../platform/config/program-environment';

const PREFIX = 'quorate-drill-';
/** A socket that the owning worker listens on. Unlike a PID, it works between containers that share a volume. */
const OWNER = 'owner';
/** A drill directory without an owner socket is abandoned at this age, which is longer than any drill. */
const ABANDONED_MS = 3_600_000;
/** Runs when the worker's end of the pipe closes. It removes twice, in case a program was still writing. */
const REMOVE_ON_EXIT = 'read -r _; rm -rf -- "$1"; sleep 1; rm -rf -- "$1"';

export async function withDrillDirectory<T>(parent: string, work: (dir: string) => Promise<T>): Promise<T> {
  const dir = await mkdtemp(path.join(parent, PREFIX));
  const owner = net.createServer((socket) => socket.destroy());
  // Detached, so that a signal to the worker's process group does not reach it.
  const cleaner = spawn('/bin/sh', ['-c', REMOVE_ON_EXIT, 'sh', dir], {
    stdio: ['pipe', 'ignore', 'ignore'],
    env: programEnvironment(),
    detached: true,
  });
  try {
    await Promise.all([once(cleaner, 'spawn'), once(owner.listen(path.join(dir, OWNER)), 'listening')]);
    return await work(dir);
  } finally {
    owner.close();
    await remove(dir);
    cleaner.kill('SIGKILL');
  }
}

/** Removes drills left by a power loss or a killed container. Skips directories that it may not remove. */
export async function removeAbandonedDrills(parent: string): Promise<void> {
  const names = await readdir(parent).catch(() => []);
  const dirs = names.filter((name) => name.startsWith(PREFIX)).map((name) => path.join(parent, name));
  await Promise.allSettled(dirs.map(async (dir) => ((await isAbandoned(dir)) ? remove(dir) : undefined)));
}

async function isAbandoned(dir: string): Promise<boolean> {
  const socket = net.connect(path.join(dir, OWNER));
  try {
    await once(socket, 'connect');
    return false;
  } catch (error) {
    const isRefused = (error as NodeJS.ErrnoException).code === 'ECONNREFUSED';
    return isRefused || Date.now() - (await lstat(dir)).mtimeMs > ABANDONED_MS;
  } finally {
    socket.destroy();
  }
}

const remove = (dir: string): Promise<void> => rm(dir, { recursive: true, force: true });
