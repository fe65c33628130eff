import { damageOf } from '../../domain/backup/evaluate-damage';
import { DomainError } from '../../domain/shared/errors';
import { BackupContents } from '../../modules/backups/backup-contents';
import type { BackupRow } from '../../modules/backups/backup.repository';
import type { BackupArchive } from '../../reconcile/backup/backup-archive';
import type { BackupKeys } from '../../reconcile/backup/backup-keys';

export class ArchivedBackupContents extends BackupContents {
  constructor(
    /** Absent: this process knows no store. */
    private readonly archive: BackupArchive | undefined,
    private readonly keys: BackupKeys,
  ) {
    super();
  }

  get isReachable(): boolean {
    return this.archive !== undefined;
  }

  async open({ id, clusterId }: BackupRow): Promise<AsyncIterable<Uint8Array>> {
    if (this.archive === undefined) {
      throw new DomainError('refused', 'BACKUP_UNREADABLE', 'this server has no backup store configured');
    }
    try {
      const parts = keepLast(this.archive.read({ id, clusterId }, await this.keys.load(clusterId)));
      // What is not there, or small and damaged, is refused in words. Later there is only the end of the connection.
      const first = await parts.next();
      return resume(first, parts);
    } catch (error) {
      const damage = damageOf(error);
      throw damage === undefined
        ? error
        : new DomainError('refused', 'BACKUP_UNREADABLE', `backup ${id}: ${damage}`, { cause: error });
    }
  }
}

/** The archive judges after the last part: until then it is held back. */
async function* keepLast(source: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let last: Uint8Array | undefined;
  for await (const part of source) {
    if (last !== undefined) {
      yield last;
    }
    last = part;
  }
  if (last !== undefined) {
    yield last;
  }
}

async function* resume(
  first: IteratorResult<Uint8Array>,
  rest: AsyncGenerator<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  try {
    if (first.done !== true) {
      yield first.value;
      yield* rest;
    }
  } finally {
    // Also for who went away before the second part: the store is let go.
    await rest.return(undefined);
  }
}
