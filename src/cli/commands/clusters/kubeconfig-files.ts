/** Finds, locks, reads and writes a user's kubeconfig files as kubectl does. */
import {
  accessSync,
  chmodSync,
  constants,
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import type { Terminal } from '../../terminal/terminal';
import { CliError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import { decodeText, markedEncoding } from '../../template/decode-text';
import { writePrivateFile } from '../../config/config-file';

const LOCK_WAIT_MS = 10_000;
const LOCK_POLL_MS = 50;

/** The files that kubectl merges, in its order of precedence. Devices such as /dev/null are left out. */
export function kubeconfigPaths({ env, cwd }: Terminal, named: string | undefined): string[] {
  const listed =
    named === undefined
      ? (env['KUBECONFIG'] ?? '').split(path.delimiter).filter((file) => file !== '')
      : [named];
  const all = listed.length > 0 ? listed : [path.join(env['HOME'] ?? homedir(), '.kube', 'config')];
  return all
    .map((file) => path.resolve(cwd, file))
    .filter((file) => !existsSync(file) || statSync(file).isFile());
}

/** Resolves symbolic links, also one whose target does not exist yet. */
export function realPath(file: string): string {
  try {
    return realpathSync(file);
  } catch (error) {
    if (codeOf(error) !== 'ENOENT') {
      throw error;
    }
    const folder = realPath(path.dirname(file));
    const isLink = lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink() === true;
    return isLink
      ? realPath(path.resolve(folder, readlinkSync(file)))
      : path.join(folder, path.basename(file));
  }
}

const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? '';

/** Runs `change` while holding kubectl's lock, `FILE.lock`, of each file and of each link's target. */
export async function withLocks<T>(
  terminal: Terminal,
  files: readonly string[],
  change: () => T,
): Promise<T> {
  const names = files.flatMap((file) => [
    path.join(realPath(path.dirname(file)), path.basename(file)),
    realPath(file),
  ]);
  const locks = [...new Set(names)].sort().map((file) => `${file}.lock`);
  const deadline = terminal.now() + LOCK_WAIT_MS;
  for (;;) {
    const held: string[] = [];
    let busy: string | undefined;
    try {
      busy = locks.find((lock) => !take(lock, held));
      if (busy === undefined) {
        return change();
      }
    } finally {
      held.forEach((lock) => rmSync(lock, { force: true }));
    }
    if (terminal.now() > deadline) {
      throw new CliError('another program is changing the kubeconfig', {
        exitCode: EXIT.conflict,
        next: `try again; if no kubectl or quorate is running, remove ${busy}`,
      });
    }
    await terminal.pause(LOCK_POLL_MS);
  }
}

/** Returns false if another program holds the lock. A file in a missing or read-only folder needs none. */
function take(lock: string, held: string[]): boolean {
  try {
    writeFileSync(lock, '', { flag: 'wx', mode: 0 });
    held.push(lock);
  } catch (error) {
    if (!['EEXIST', 'ENOENT', 'EACCES', 'EPERM', 'EROFS'].includes(codeOf(error))) {
      throw error;
    }
    return codeOf(error) !== 'EEXIST';
  }
  return true;
}

export const makeFolderOf = (file: string): void =>
  void mkdirSync(path.dirname(realPath(file)), { recursive: true, mode: 0o700 });

const bytesOf = (file: string): Buffer => (existsSync(file) ? readFileSync(file) : Buffer.alloc(0));

export const readKubeconfig = (file: string): string => decodeText(bytesOf(file), file);

/** Keeps the file's encoding, mode, owner and hard links. */
export function writeKubeconfig(file: string, text: string): void {
  const bytes = encodedLike(bytesOf(file), text);
  const found = statSync(file, { throwIfNoEntry: false });
  if (found === undefined) {
    return writePrivateFile(file, bytes);
  }
  accessSync(file, constants.W_OK);
  const folder = path.dirname(file);
  // Replacing a file is atomic, but it would get another owner or lose its links, and a mounted file cannot be replaced.
  if (
    found.nlink > 1 ||
    found.uid !== process.getuid?.() ||
    found.gid !== process.getgid?.() ||
    found.dev !== statSync(folder).dev
  ) {
    return writeFileSync(file, bytes);
  }
  writePrivateFile(file, bytes);
  chmodSync(file, found.mode);
}

function encodedLike(before: Buffer, text: string): Buffer {
  const encoding = markedEncoding(before);
  const marked = encoding === undefined ? text : `\ufeff${text}`;
  const bytes = Buffer.from(marked, encoding?.startsWith('UTF-16') === true ? 'utf16le' : 'utf8');
  return encoding === 'UTF-16BE' ? bytes.swap16() : bytes;
}
