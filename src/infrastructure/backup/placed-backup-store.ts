import { DomainError } from '../../domain/shared/errors';
import { BackupStore } from '../../reconcile/ports/backup-store';
import type { TenantBuckets } from '../prisma/backups/tenant-buckets';

/** Routes each backup to the platform's store or its tenant's bucket. */
export class PlacedBackupStore extends BackupStore {
  constructor(
    private readonly home: BackupStore,
    private readonly buckets: TenantBuckets,
  ) {
    super();
  }

  async put(name: string, content: AsyncIterable<Uint8Array>): Promise<void> {
    await ((await this.chooseBucket(name)) ?? this.home).put(name, content);
  }

  override async goesToPlatform(name: string): Promise<boolean> {
    return (await this.chooseBucket(name)) === undefined;
  }

  private chooseBucket(name: string): Promise<BackupStore | undefined> {
    const [clusterId = '', backupId = ''] = name.split('/');
    return this.buckets.choose(clusterId, backupId);
  }

  async *get(name: string): AsyncIterable<Uint8Array> {
    yield* ((await this.buckets.find(idOf(name))) ?? this.home).get(name);
  }

  list(folder: string): Promise<string[]> {
    return this.home.list(folder);
  }

  async delete(name: string): Promise<void> {
    const bucket = await this.buckets.find(idOf(name)).catch((error: unknown) => {
      if (error instanceof DomainError && error.code === 'BACKUP_MISSING') {
        return 'lost' as const;
      }
      throw error;
    });
    if (bucket === undefined) {
      return this.home.delete(name);
    }
    if (bucket !== 'lost') {
      await bucket.delete(name);
    }
    await this.buckets.release(idOf(name));
  }
}

const idOf = (name: string): string => name.split('/')[1] ?? '';
