/** Saves a download. The target file appears only after it is complete and verified. */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { open, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { nameFullDisk } from '../../full-disk';
import { UnreachableError } from '../../api/api-client';
import { CliError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import type { Terminal } from '../../terminal/terminal';

export interface Download {
  readonly content: AsyncIterable<Uint8Array>;
  readonly bytes: number;
  readonly sha256: string;
}

export async function saveDownload(
  terminal: Terminal,
  target: string,
  { content, bytes, sha256 }: Download,
): Promise<void> {
  const file = path.resolve(terminal.cwd, target);
  if (existsSync(file)) {
    throw new CliError(`${target} already exists`, {
      exitCode: EXIT.conflict,
      next: 'choose another --file',
    });
  }
  const part = `${file}.part`;
  const hash = createHash('sha256');
  let written = 0;
  try {
    // Only the owner may read the downloaded file, because it may contain secrets.
    const handle = await open(part, 'w', 0o600);
    try {
      for await (const piece of content) {
        hash.update(piece);
        await handle.writeFile(piece);
        written += piece.length;
      }
    } finally {
      await handle.close();
    }
    if (written !== bytes || hash.digest('hex') !== sha256) {
      throw new CliError('the downloaded data does not match the backup', { next: 'download it again' });
    }
    await rename(part, file);
  } catch (error) {
    await rm(part, { force: true });
    throw written > 0 && error instanceof UnreachableError
      ? brokeOff(written, bytes)
      : nameFullDisk(error, path.dirname(file));
  }
  terminal.err(`Wrote ${target}, ${bytes} bytes\n`);
}

const brokeOff = (written: number, bytes: number): CliError =>
  new CliError(`the download was interrupted after ${written} of ${bytes} bytes`, {
    exitCode: EXIT.unreachable,
    why: ['the connection was lost, or the server detected a corrupt backup'],
    next: 'retry, or choose another backup from quorate backup list',
  });
