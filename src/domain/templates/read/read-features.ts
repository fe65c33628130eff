/** `features` of the Cluster document, with their defaults. */
import { DEFAULT_BACKUP_SECONDS, lacksBackupChoice } from '../../clusters/backup-interval';
import type { ClusterFeatures, ClusterSpec } from '../../clusters/cluster-spec';
import { openFields, type Fields } from '../../yaml/fields';
import { FEATURE_NAMES, FEATURES } from '../feature-table';
import type { TemplateContext } from '../template-context';
import { FEATURE_FIELDS } from '../template-fields';

export const namesBackupInterval = (spec: ClusterSpec): boolean =>
  spec.explicitBackupInterval === true ||
  (spec.features.backupIntervalSeconds !== DEFAULT_BACKUP_SECONDS && !lacksBackupChoice(spec));

export function readFeatures(
  cluster: Fields,
  talosVersion: string | undefined,
  context: TemplateContext,
): Pick<ClusterSpec, 'features' | 'explicitBackupInterval'> {
  const spot = cluster.get('features');
  const fields = spot && openFields(spot, FEATURE_FIELDS, context.report);
  const values = FEATURE_NAMES.map(
    (name) => [name, fields && FEATURES[name].read(fields, { ...context, talosVersion })] as const,
  );
  const given: Partial<ClusterFeatures> = Object.fromEntries(
    values.filter(([, value]) => value !== undefined),
  );
  const { enableNodeAuditSkip = false, backupIntervalSeconds: interval, ...others } = given;
  const isAmbiguous = interval === DEFAULT_BACKUP_SECONDS || (interval === 0 && !context.managed);
  return {
    features: {
      diskEncryption: false,
      enableWorkloadProxy: false,
      useEmbeddedDiscoveryService: false,
      ...others,
      enableNodeAuditSkip,
      backupIntervalSeconds: interval ?? DEFAULT_BACKUP_SECONDS,
    },
    ...(isAmbiguous && { explicitBackupInterval: true }),
  };
}
