import fs from 'node:fs';
import path from 'node:path';
import { errorCode, log, StartError } from './messages';
import { isRunning, waitWhile } from './processes';

/** Command lines of the programs that lock a data directory, and of the supervisor's children. */
const LOCK_HOLDER = /start\.mjs|quorate start|quorate-admin/;
const CHILD = /dist\/(\w+\/)?main\.js/;

export function readJson(file: string): unknown {
  try {
    return JSON.parse(fs.readFileSync(file, 'utf8'));
  } catch {
    return undefined;
  }
}

/** Writes atomically, with access for the owner only. */
export function writePrivateJson(file: string, value: object): void {
  const next = `${file}.next`;
  fs.writeFileSync(next, `${JSON.stringify(value, null, 2)}\n`, { mode: 0o600 });
  fs.renameSync(next, file);
}

/** In Node 20, a recursive mkdir hangs below a directory such as /proc. */
function makeDirectories(dir: string): void {
  if (fs.existsSync(dir)) {
    return;
  }
  if (path.dirname(dir) !== dir) {
    makeDirectories(path.dirname(dir));
  }
  fs.mkdirSync(dir);
}

function makeWritable(dir: string): void {
  try {
    makeDirectories(path.join(dir, 'logs'));
    const probe = path.join(dir, `.write-${process.pid}`);
    fs.writeFileSync(probe, '');
    fs.rmSync(probe);
  } catch (error) {
    throw new StartError(
      `cannot write to ${dir} (${errorCode(error)}); set QUORATE_DATA_DIR to a writable directory`,
    );
  }
}

/** Locks the data directory until this process exits. */
export function lockDataDirectory(dir: string): void {
  makeWritable(dir);
  const lock = path.join(dir, 'supervisor.pid');
  for (let attempt = 0; attempt < 3; attempt += 1) {
    try {
      fs.writeFileSync(lock, String(process.pid), { flag: 'wx', mode: 0o600 });
      process.on('exit', () => fs.rmSync(lock, { force: true }));
      return;
    } catch (error) {
      if (errorCode(error) !== 'EEXIST') {
        throw error;
      }
    }
    const pid = Number(fs.readFileSync(lock, 'utf8'));
    if (pid !== process.pid && isRunning(pid, LOCK_HOLDER)) {
      throw new StartError(`already running on ${dir} as process ${pid}; stop it with: kill ${pid}`);
    }
    fs.rmSync(lock, { force: true });
  }
  throw new StartError(`cannot acquire ${lock}; remove the file if no other Quorate process is starting`);
}

/** Stops the children of a killed supervisor, which may still hold their ports. */
export async function stopOrphans(dir: string): Promise<void> {
  const recorded = Object.entries((readJson(path.join(dir, 'pids.json')) ?? {}) as Record<string, number>);
  const orphans = () => recorded.filter(([name, pid]) => name !== 'postgres' && isRunning(pid, CHILD));
  const names = orphans().map(([name]) => name);
  if (names.length === 0) {
    return;
  }
  log(`stopping processes left by a previous run: ${names.join(', ')}`);
  orphans().forEach(([, pid]) => process.kill(pid, 'SIGTERM'));
  await waitWhile(() => orphans().length > 0, 16_000);
  orphans().forEach(([, pid]) => process.kill(pid, 'SIGKILL'));
  await waitWhile(() => orphans().length > 0, 2000);
}
