import { DEFAULT_BACKUP_SECONDS, lacksBackupChoice, type BackupSpec } from '../clusters/backup-interval';
import { isManaged, type ClusterSpec } from '../clusters/cluster-spec';
import { namesBackupInterval } from './read/read-features';

/** A stored cluster without backups gets none until its template names an interval, because its tenant may want none. */
export function keepBackupInterval(spec: ClusterSpec, stored: BackupSpec | undefined): ClusterSpec {
  if (isManaged(spec) || namesBackupInterval(spec)) {
    return spec;
  }
  const backupIntervalSeconds =
    stored !== undefined && lacksBackupChoice(stored) ? 0 : DEFAULT_BACKUP_SECONDS;
  return { ...spec, features: { ...spec.features, backupIntervalSeconds } };
}
