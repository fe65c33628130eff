/** Records why a restore cannot read its backup, so that its status names the cause. */
import { describeReadFailure, isBucketError } from '../../../domain/backups/describe-failure';
import { damageOf } from '../../../domain/backups/evaluate-damage';
import type { ReadFailure, RestoreView } from '../../../domain/planner/model/stored/backups';
import { DomainError } from '../../../domain/shared/errors';
import type { Lease } from '../../runtime/lease';
import { reasonOf } from '../../runtime/reason-of';
import type { ClusterRow } from '../cluster-rows';
import type { RestoreTools, StepTools } from '../step-tools';

export function requireBackups(backups: RestoreTools['backups']): NonNullable<RestoreTools['backups']> {
  if (backups === undefined) {
    const message = 'cannot restore the cluster: no backup store is configured';
    throw new DomainError('refused', 'BACKUPS_OFF', message, {
      help: 'Set BACKUP_DIR or BACKUP_BUCKET to its previous value.',
    });
  }
  return backups;
}

/** @returns the error with which the step fails. */
export async function recordReadFailure(
  { store, now, log }: Pick<StepTools, 'store' | 'now' | 'log'>,
  lease: Lease,
  cluster: ClusterRow,
  restore: RestoreView,
  error: unknown,
): Promise<DomainError> {
  const at = now();
  const damage = damageOf(error);
  const message = damage ?? describeReadFailure(error);
  const place = isBucketError(error) ? 'bucket' : 'store';
  const source = damage === undefined ? place : 'backup';
  const readFailure: ReadFailure = { since: restore.readFailure?.since ?? at, at, message, source };
  log?.warn({ cluster: cluster.id, error: reasonOf(error) }, 'a restore cannot read its backup');
  await store.recordRestore(lease, cluster, { ...restore, checkedAt: undefined, readFailure });
  return new DomainError('unavailable', 'BACKUP_UNREADABLE', `the backup cannot be read: ${message}`);
}
