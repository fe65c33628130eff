import type { VerdictReason } from '../model/verdict';
import type { Condition } from '../../shared/condition';

export interface BackupStanding {
  readonly backup: { readonly newest?: object; readonly lastFailure?: object } | null;
  readonly conditions: readonly Pick<Condition, 'reason'>[];
}

export interface DeletedCluster extends BackupStanding {
  readonly spec: { readonly features: { readonly backupIntervalSeconds: number } };
  readonly bootstrappedAt: Date | null;
  readonly verdict: { readonly reason: VerdictReason } | null;
}

export const areBackupsFailing = ({ backup, conditions }: BackupStanding): boolean =>
  backup?.lastFailure !== undefined || conditions.some(({ reason }) => reason === 'BackupMissed');

/** Whether a deletion would destroy the only copy of an etcd that is meant to be backed up, given a backup store. */
export function needsDeletionWaiver(cluster: DeletedCluster): boolean {
  const { spec, bootstrappedAt, backup, verdict } = cluster;
  if (spec.features.backupIntervalSeconds === 0 || bootstrappedAt === null || backup?.newest !== undefined) {
    return false;
  }
  const isDown = verdict?.reason === 'QuorumLost' || verdict?.reason === 'ApiDown';
  return isDown || areBackupsFailing(cluster);
}
