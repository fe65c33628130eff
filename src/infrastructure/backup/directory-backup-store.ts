import { randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { mkdir, open, readdir, rename, rm, rmdir } from 'node:fs/promises';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { DomainError } from '../../domain/shared/errors';
import { drillMode } from '../../platform/drill-mode';
import { BackupStore } from '../../reconcile/ports/backup-store';

const NAME = /^[\w-]+\/[\w-]+$/;

/** Stores backups as files in a directory that all workers share. */
export class DirectoryBackupStore extends BackupStore {
  constructor(private readonly root: string) {
    super();
  }

  async put(name: string, content: AsyncIterable<Uint8Array>): Promise<void> {
    drillMode.refuse('write to a backup store');
    const file = this.fileOf(name);
    // Two writers can store the same name at once, so each has a file of its own.
    const parts = `${file}.part`;
    const part = path.join(parts, randomUUID());
    await mkdir(parts, { recursive: true, mode: 0o700 });
    // Open the file first: a stream that ends early could create it after the cleanup.
    const handle = await open(part, 'w', 0o600);
    try {
      await pipeline(content, handle.createWriteStream({ flush: true }));
      await rename(part, file);
      await syncDirectory(path.dirname(file));
    } catch (error) {
      await rm(part, { force: true });
      throw error;
    } finally {
      await rmdir(parts).catch(() => undefined);
    }
  }

  async *get(name: string): AsyncIterable<Uint8Array> {
    try {
      yield* createReadStream(this.fileOf(name)) as AsyncIterable<Uint8Array>;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') {
        throw error;
      }
      throw new DomainError('not-found', 'BACKUP_MISSING', 'the backup is missing from the store');
    }
  }

  async list(folder: string): Promise<string[]> {
    const found = await readdir(path.join(this.root, folder)).catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') {
        throw error;
      }
      return [];
    });
    return found.filter((name) => NAME.test(`${folder}/${name}`)).sort();
  }

  async delete(name: string): Promise<void> {
    drillMode.refuse('delete from a backup store');
    const file = this.fileOf(name);
    await rm(file, { force: true });
    await rm(`${file}.part`, { force: true, recursive: true });
    // Removes the cluster's directory if it is now empty.
    await rmdir(path.dirname(file)).catch(() => undefined);
  }

  private fileOf(name: string): string {
    if (!NAME.test(name)) {
      throw new Error('a backup name must consist of a cluster ID and a backup ID');
    }
    return path.join(this.root, name);
  }
}

/** A rename is durable only after its directory is synced. */
async function syncDirectory(dir: string): Promise<void> {
  const handle = await open(dir);
  await handle.sync().finally(() => handle.close());
}
