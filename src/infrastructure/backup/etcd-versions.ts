/** Matches a snapshot with one of the etcd versions on the PATH. */
import { spawnSync } from 'node:child_process';
import { open } from 'node:fs/promises';
import path from 'node:path';
import { programEnvironment } from '../../platform/config/program-environment';
import { isFormatError, readValue } from '../../reconcile/backup/bbolt-reader';

export const ETCD_ENVIRONMENT = { ETCDCTL_API: '3' };

export interface InstalledEtcd {
  /** 6 for etcd 3.6. */
  readonly minor: number;
  readonly server: string;
  /** `etcdutl`, or `etcdctl` before 3.6. */
  readonly restorer: string;
}

/** Oldest first. Each `etcd` uses the restorer in its own directory, or else the first on the PATH. */
export function findInstalledEtcd(searchPath = programEnvironment({})['PATH'] ?? ''): InstalledEtcd[] {
  const directories = [...new Set(searchPath.split(path.delimiter).map((dir) => path.resolve(dir)))];
  const restorerIn = (dir: string): string[] => ['etcdutl', 'etcdctl'].map((name) => path.join(dir, name));
  return directories
    .flatMap((dir) => {
      const server = path.join(dir, 'etcd');
      const minor = minorOf(outputOf(server, '--version'));
      if (minor === undefined) {
        return [];
      }
      const restorer = [dir, ...directories]
        .flatMap(restorerIn)
        .find((program) => outputOf(program, 'snapshot', 'restore', '--help') !== undefined);
      return restorer === undefined ? [] : [{ minor, server, restorer }];
    })
    .sort((a, b) => a.minor - b.minor);
}

/**
 * The oldest minor version of etcd that starts on the snapshot; undefined if the file does not say. The storage version
 * exists from 3.6 on, and follows the cluster version with a delay.
 */
export async function readSnapshotMinor(file: string): Promise<number | undefined> {
  const handle = await open(file);
  try {
    const { size } = await handle.stat();
    const read = async (offset: number, length: number): Promise<Buffer> => {
      const { buffer, bytesRead } = await handle.read(
        Buffer.alloc(length),
        0,
        length,
        Math.min(offset, size),
      );
      return buffer.subarray(0, bytesRead);
    };
    const minors = [
      await readValue({ read }, 'cluster', 'clusterVersion'),
      await readValue({ read }, 'meta', 'storageVersion'),
    ].flatMap((value) => minorOf(value?.toString()) ?? []);
    return minors.length === 0 ? undefined : Math.max(...minors);
  } catch (error) {
    if (isFormatError(error)) {
      return undefined;
    }
    throw error;
  } finally {
    await handle.close();
  }
}

function minorOf(text = ''): number | undefined {
  const minor = /\b3\.(\d{1,2})\.\d/.exec(text)?.[1];
  return minor === undefined ? undefined : Number(minor);
}

function outputOf(program: string, ...args: string[]): string | undefined {
  const { status, stdout } = spawnSync(program, args, {
    env: programEnvironment(ETCD_ENVIRONMENT),
    encoding: 'utf8',
  });
  return status === 0 ? stdout : undefined;
}
