import { CliError } from './cli-error';

/** Names a full disk, and returns any other error unchanged. A failed write does not say which file it was for. */
export function nameFullDisk(error: unknown, directory?: string): unknown {
  const { code, path } = (error ?? {}) as NodeJS.ErrnoException;
  if (code !== 'ENOSPC' && code !== 'EDQUOT') {
    return error;
  }
  const place = directory ?? path;
  return new CliError(place === undefined ? 'a local disk is full' : `the disk of ${place} is full`, {
    next: 'free space on it or choose another directory, then run the command again',
  });
}
