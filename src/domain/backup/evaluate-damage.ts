/**
 * Which failure says that a backup itself is damaged, and not that its store is away: only that is held against it, since
 * what is called broken is never restored.
 */
import { DomainError } from '../shared/errors';

const WORDS: Readonly<Record<string, string>> = {
  BACKUP_CHANGED: 'the stored file was modified or truncated',
  BACKUP_MISSING: 'the file is missing from the backup store',
  SNAPSHOT_BROKEN: 'the snapshot is corrupt',
  SNAPSHOT_EMPTY: 'it was taken before Kubernetes had written any data',
  BACKUP_KEY_MISSING: 'its encryption key was destroyed',
};

/** Why it can never be restored; undefined: it may be whole. */
export const damageOf = (error: unknown): string | undefined =>
  error instanceof DomainError ? WORDS[error.code] : undefined;
