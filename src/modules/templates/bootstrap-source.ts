import type { TenantTx } from '../../database/tenant-unit-of-work';
import { isExport, warnOfExport } from '../../domain/exports/restore-as-export';
import { BACKUP_NOT_CHECKED } from '../../domain/preview/reduced-preview';
import type { CheckVerdict } from '../../domain/shared/errors';
import type { BackupRepository, BackupRow } from '../backups/backup.repository';
import { checkSource } from '../clusters/restore-source';
import type { CompiledTemplate } from './ports/template-compiler';

/**
 * Finds the backup that a template's `bootstrapSpec` names. The cluster that it was taken from may have been deleted.
 * Row-level security hides the backups of clusters outside the caller's scope.
 */
export async function findBootstrapSource(
  backups: BackupRepository,
  tx: TenantTx,
  { spec, errors, source: { isOutsideRole } }: CompiledTemplate,
): Promise<CheckVerdict & { readonly source?: BackupRow | undefined }> {
  const { bootstrapSpec: wanted } = spec.controlPlane;
  if (wanted === undefined || errors.length > 0) {
    return { violations: [], warnings: [] };
  }
  if (isOutsideRole === true) {
    return { violations: [], warnings: [BACKUP_NOT_CHECKED] };
  }
  const found = await backups.find(tx, wanted.snapshot);
  const source = found?.clusterId === wanted.clusterUUID ? found : undefined;
  const refusal = checkSource(source, { target: { ...spec, clusterId: '' }, foreignNamed: true });
  const path = 'ControlPlane.bootstrapSpec';
  return {
    source,
    violations: refusal
      ? [{ path, code: refusal.code, reason: refusal.message, remedy: refusal.remedy }]
      : [],
    warnings: source && isExport(source, spec) ? [warnOfExport(source)] : [],
  };
}
