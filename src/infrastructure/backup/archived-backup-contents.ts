import { damageOf } from '../../domain/backups/evaluate-damage';
import { DomainError } from '../../domain/shared/errors';
import { BackupContents } from '../../modules/backups/backup-contents';
import type { BackupRow } from '../../modules/backups/backup.repository';
import type { BackupArchive } from '../../reconcile/backup/backup-archive';
import type { BackupKeys } from '../../reconcile/backup/backup-keys';
import { listAccountTokens } from '../../reconcile/backup/list-account-tokens';
import { within } from '../../platform/within';

/** A person waits for the listing, which reads the whole backup. */
const MAX_LISTED_BYTES = 256 * 1024 * 1024;
const LISTING_LIMIT_MS = 10_000;

export class ArchivedBackupContents extends BackupContents {
  constructor(
    /** The archive is absent if this process has no backup store. */
    private readonly archive: BackupArchive | undefined,
    private readonly keys: BackupKeys,
  ) {
    super();
  }

  get isReachable(): boolean {
    return this.archive !== undefined;
  }

  async secretsKey({ id, clusterId }: BackupRow): Promise<string> {
    try {
      return (await this.keys.heritage(clusterId)).secretboxEncryptionSecret;
    } catch (error) {
      throw asRefusal(id, error);
    }
  }

  async accountTokens(backup: BackupRow): Promise<readonly string[] | undefined> {
    if (backup.snapshotBytes > MAX_LISTED_BYTES) {
      return undefined;
    }
    const ended = new AbortController();
    const list = async (): Promise<string[]> => {
      const secretsKey = await this.secretsKey(backup);
      return listAccountTokens(untilAborted(await this.open(backup), ended.signal), secretsKey);
    };
    // The restore reports a backup that it cannot read.
    return within(LISTING_LIMIT_MS, list())
      .catch(() => undefined)
      .finally(() => ended.abort());
  }

  async open({ id, clusterId }: BackupRow): Promise<AsyncIterable<Uint8Array>> {
    if (this.archive === undefined) {
      throw new DomainError('refused', 'BACKUP_UNREADABLE', 'this server has no backup store configured');
    }
    try {
      const parts = keepLast(this.archive.read({ id, clusterId }, await this.keys.load(clusterId)));
      // Read the first chunk now, so that early failures become proper errors. Later ones can only close the connection.
      const first = await parts.next();
      return resume(first, parts);
    } catch (error) {
      throw asRefusal(id, error);
    }
  }
}

/** The codes of a damaged backup are internal, and would become a server error. */
function asRefusal(backupId: string, error: unknown): unknown {
  const damage = damageOf(error);
  return damage === undefined
    ? error
    : new DomainError('refused', 'BACKUP_UNREADABLE', `backup ${backupId}: ${damage}`, { cause: error });
}

async function* untilAborted(
  source: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  for await (const part of source) {
    signal.throwIfAborted();
    yield part;
  }
}

/** Holds back the last chunk until the archive has verified the backup. */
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

/** Not a generator, because one that has not started would ignore `return` and leave the store's stream open. */
function resume(
  first: IteratorResult<Uint8Array>,
  rest: AsyncGenerator<Uint8Array>,
): AsyncIterable<Uint8Array> {
  const unread = [first];
  return {
    [Symbol.asyncIterator]: () => ({
      next: async () => unread.pop() ?? rest.next(),
      return: () => rest.return(undefined),
    }),
  };
}
