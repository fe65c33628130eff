/** `features` of the Cluster document, with the defaults of a managed and of an unmanaged cluster. */
import { MANAGED_BACKUP_SECONDS, SHORTEST_BACKUP_SECONDS } from '../../backups/backup-interval';
import { isManaged, type ClusterFeatures, type ClusterSpec } from '../../clusters/cluster-spec';
import { AUDIT_POLICY_NAMES } from '../../logs/audit-policies';
import { HOUR_SECONDS } from '../../shared/units';
import { openFields, type Fields } from '../../yaml/fields';
import { readAuthorizedNetworks } from './read-authorized-networks';
import { readServiceAddresses } from './read-service-addresses';
import { readSeconds } from './read-seconds';
import type { TemplateContext } from '../template-context';
import { FEATURE_FIELDS } from '../template-fields';
import { talosHas } from '../../version/talos-capabilities';

/** The spec's interval if the template names none. */
const defaultBackupSeconds = (managed: boolean): number => (managed ? MANAGED_BACKUP_SECONDS : 0);

export const namesBackupInterval = (spec: ClusterSpec): boolean =>
  spec.features.backupIntervalSeconds !== defaultBackupSeconds(isManaged(spec)) ||
  spec.explicitBackupInterval === true;

export function readFeatures(
  cluster: Fields,
  talosVersion: string | undefined,
  context: TemplateContext,
): Pick<ClusterSpec, 'features' | 'explicitBackupInterval'> {
  const spot = cluster.get('features');
  const fields = spot && openFields(spot, FEATURE_FIELDS, context.report);
  const disablePublicDiscoveryService = fields?.flag('disablePublicDiscoveryService');
  const deletionProtection = fields?.flag('deletionProtection');
  const authorizedNetworks = fields && readAuthorizedNetworks(fields);
  const diskEncryption = fields?.flag('diskEncryption') ?? false;
  if (fields !== undefined && diskEncryption && talosVersion !== undefined) {
    checkEncryption(fields, talosVersion);
  }
  const features = {
    diskEncryption,
    enableWorkloadProxy: fields?.flag('enableWorkloadProxy') ?? false,
    useEmbeddedDiscoveryService: fields?.flag('useEmbeddedDiscoveryService') ?? false,
    ...(disablePublicDiscoveryService !== undefined && { disablePublicDiscoveryService }),
    ...readKonnectivity(fields, context),
    ...(deletionProtection !== undefined && { deletionProtection }),
    ...(authorizedNetworks && { authorizedNetworks }),
    ...(fields && readAuditLog(fields, context)),
    ...(fields && readWorkloadIdentity(fields, talosVersion)),
    ...(fields && readMetricsServer(fields, context)),
    ...readServiceAddresses(fields, context),
    enableNodeAuditSkip: fields?.flag('enableNodeAuditSkip') ?? false,
  };
  const interval = fields && readBackupInterval(fields);
  return {
    features: { ...features, backupIntervalSeconds: interval ?? defaultBackupSeconds(context.managed) },
    ...(context.managed && interval === MANAGED_BACKUP_SECONDS && { explicitBackupInterval: true }),
  };
}

function readKonnectivity(
  fields: Fields | undefined,
  { managed }: TemplateContext,
): Pick<ClusterFeatures, 'konnectivity'> {
  const konnectivity = fields?.flag('konnectivity');
  if (konnectivity === true && !managed) {
    fields?.refuse(
      'konnectivity',
      'KONNECTIVITY_UNMANAGED',
      'Konnectivity requires a managed control plane.',
      'Remove it, and connect your own machines with KubeSpan.',
    );
  }
  return konnectivity === undefined ? {} : { konnectivity };
}

function readAuditLog(fields: Fields, { managed }: TemplateContext): Pick<ClusterFeatures, 'auditLog'> {
  const text = fields.text('auditLog');
  const auditLog = AUDIT_POLICY_NAMES.find((name) => name === text);
  if (text !== undefined && auditLog === undefined) {
    const remedy = `Choose one of: ${AUDIT_POLICY_NAMES.join(', ')}. For no audit log, remove the field.`;
    fields.refuse('auditLog', 'AUDIT_POLICY_UNKNOWN', 'There is no audit policy of this name.', remedy);
  } else if (text !== undefined && !managed) {
    const remedy = 'Remove it, and set the audit flags of your own API servers with a patch.';
    fields.refuse(
      'auditLog',
      'AUDIT_LOG_UNMANAGED',
      'The audit log requires a managed control plane.',
      remedy,
    );
  }
  return auditLog === undefined ? {} : { auditLog };
}

function readWorkloadIdentity(
  fields: Fields,
  talosVersion: string | undefined,
): Pick<ClusterFeatures, 'workloadIdentity'> {
  const isOn = fields.flag('workloadIdentity') === true;
  if (isOn && talosVersion !== undefined && !talosHas('listsInExtraArgs', talosVersion)) {
    const reason = `Workload identity requires Talos 1.13 or newer; the template uses ${talosVersion}.`;
    fields.refuse(
      'workloadIdentity',
      'WORKLOAD_IDENTITY_TALOS',
      reason,
      'Raise talos.version, or remove the field.',
    );
  }
  return isOn ? { workloadIdentity: true } : {};
}

function readMetricsServer(
  fields: Fields,
  { managed }: TemplateContext,
): Pick<ClusterFeatures, 'metricsServer'> {
  const isOn = fields.flag('metricsServer') === true;
  if (isOn && !managed) {
    fields.refuse(
      'metricsServer',
      'METRICS_SERVER_UNMANAGED',
      'Quorate runs metrics-server only in a cluster with a managed control plane.',
      'Remove it, and list metrics-server under kubernetes.manifests.',
    );
  }
  return isOn ? { metricsServer: true } : {};
}

function checkEncryption(fields: Fields, talosVersion: string): void {
  if (!talosHas('diskEncryption', talosVersion)) {
    const reason = `Disk encryption requires Talos 1.5 or newer; the template uses ${talosVersion}.`;
    fields.refuse(
      'diskEncryption',
      'ENCRYPTION_TALOS',
      reason,
      'Raise talos.version or disable disk encryption.',
    );
  }
}

function readBackupInterval(fields: Fields): number | undefined {
  const spot = fields.get('backupConfiguration');
  const backup = spot && openFields(spot, { keys: ['interval'] }, fields.report);
  const bounds = { min: SHORTEST_BACKUP_SECONDS, max: 24 * HOUR_SECONDS, default: NaN, zeroIsOff: true };
  const seconds = backup === undefined ? NaN : readSeconds(backup, 'interval', bounds);
  return Number.isNaN(seconds) ? undefined : seconds;
}
