/** Says why a backup failed, for tenants. An error's own text may name addresses or paths, so it is never used. */
import { DomainError } from '../shared/errors';
import { MAX_SNAPSHOT_BYTES } from './transfer-progress';

const BY_CODE: Readonly<Record<string, string>> = {
  NO_HEALTHY_MEMBER: 'no etcd member is healthy',
  MACHINE_UNREACHABLE: 'the control plane machine is unreachable or stopped sending the snapshot',
  MACHINE_BUSY: 'the control plane machine is busy',
  MACHINE_REFUSED: 'the control plane machine refused to take a snapshot',
  SNAPSHOT_BROKEN: 'etcd sent a corrupt or truncated snapshot',
  SNAPSHOT_EMPTY: 'Kubernetes has not written any data to etcd yet',
  SNAPSHOT_TOO_LARGE: `the snapshot exceeds ${MAX_SNAPSHOT_BYTES / 2 ** 30} GiB`,
  TRANSFER_STALLED: 'the transfer stopped making progress',
  BACKUP_CHANGED: 'the backup store returned other data than was written',
  BACKUP_MISSING: 'the backup store did not keep the backup',
  BACKUPS_OFF: 'no backup store is configured',
  BUCKET_REFUSED: 'the bucket is outside the networks allowed for tenant buckets',
};

const FILE_ERRORS = /^(EIO|ENOENT|ENOTDIR|EISDIR|ELOOP|EEXIST|ESTALE|ENOTCONN|ENODEV)$/;

/** Errors of the file system by `code`, and those of S3 by `name`. */
const BY_STORE_ERROR: readonly (readonly [RegExp, string])[] = [
  [/^(ENOSPC|EDQUOT|QuotaExceeded|XMinioStorageFull)$/, 'the backup store is full'],
  [/^(EACCES|EPERM|EROFS|AccessDenied)$/, 'the backup store denies access'],
  [/^(InvalidAccessKeyId|SignatureDoesNotMatch|ExpiredToken)$/, 'the backup store rejects its credentials'],
  [/^NoSuchBucket$/, 'the backup bucket does not exist'],
  [
    /^(ECONNREFUSED|ECONNRESET|ENOTFOUND|EAI_AGAIN|ETIMEDOUT|EHOSTUNREACH|ENETUNREACH|EPIPE|TimeoutError)$/,
    'the backup store is unreachable',
  ],
  [FILE_ERRORS, 'the backup store cannot be written'],
];

export const isBucketError = (error: unknown): boolean =>
  error instanceof DomainError && ['BUCKET_FAILED', 'BUCKET_REFUSED'].includes(error.code);

/** Says why a backup could not be read, although it may be intact. */
export function describeReadFailure(error: unknown): string {
  const { code } = (error ?? {}) as { code?: unknown };
  return FILE_ERRORS.test(String(code)) ? 'the backup store cannot be read' : describeBackupFailure(error);
}

export function describeBackupFailure(error: unknown): string {
  if (error instanceof DomainError && error.code === 'BUCKET_FAILED') {
    return error.message; // it has only the name of S3's error
  }
  const { code, name, $metadata } = (error ?? {}) as { code?: unknown; name?: unknown; $metadata?: unknown };
  const known =
    error instanceof DomainError
      ? BY_CODE[error.code]
      : BY_STORE_ERROR.find(([names]) => names.test(String(code)) || names.test(String(name)))?.[1];
  return (
    known ??
    ($metadata === undefined
      ? "an internal error, which is in the worker's log"
      : 'the backup store rejected the request')
  );
}
