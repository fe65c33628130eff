import fs from 'node:fs';
import path from 'node:path';

/** @type {(error: unknown) => string | undefined} */
const codeOf = (error) => /** @type {NodeJS.ErrnoException} */ (error).code;

/**
 * One setup at a time: `npm start` and `npm test` may be called together. The lock is held until the process exits.
 * @param {string} root
 */
export function takeLock(root) {
  const lock = path.join(root, '.setup.lock');
  let told = false;
  for (const end = Date.now() + 600_000; ;) {
    try {
      fs.writeFileSync(lock, String(process.pid), { flag: 'wx' });
      process.on('exit', () => fs.rmSync(lock, { force: true }));
      return;
    } catch (error) {
      if (codeOf(error) !== 'EEXIST') {
        console.error(`setup: cannot write to ${root} (${codeOf(error)}); the clone must be writable`);
        process.exit(1);
      }
    }
    if (!holderLives(lock)) {
      fs.rmSync(lock, { force: true });
    } else if (Date.now() > end) {
      console.error(
        `setup: another setup has held ${lock} for 10 minutes; remove the file if no setup is running`,
      );
      process.exit(1);
    } else {
      if (!told) console.error('setup: waiting for another setup in this directory');
      told = true;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
    }
  }
}

/** @param {string} lock */
function holderLives(lock) {
  try {
    const pid = Number(fs.readFileSync(lock, 'utf8'));
    // An empty file is a holder that has not written its number yet, unless it stays so.
    if (!pid) return Date.now() - fs.statSync(lock).mtimeMs < 2000;
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return codeOf(error) === 'EPERM';
  }
}
