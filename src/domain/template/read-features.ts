/** `features` of the Cluster document, with the defaults of a managed and of an unmanaged cluster. */
import type { ClusterFeatures } from '../cluster/cluster-spec';
import { openFields, type Fields } from '../yaml/fields';
import { readSeconds } from './read-seconds';
import type { TemplateContext } from './template-context';
import { FEATURE_FIELDS } from './template-fields';
import { talosHas } from '../version/talos-capabilities';

const HOUR = 3600;

/** Managed control planes are backed up hourly unless the template says otherwise. */
export const defaultBackupSeconds = (managed: boolean): number => (managed ? HOUR : 0);

export function readFeatures(
  cluster: Fields,
  talosVersion: string | undefined,
  context: TemplateContext,
): ClusterFeatures {
  const backupDefault = defaultBackupSeconds(context.managed);
  const spot = cluster.get('features');
  const fields = spot && openFields(spot, FEATURE_FIELDS, context.report);
  const disablePublicDiscoveryService = fields?.flag('disablePublicDiscoveryService');
  const deletionProtection = fields?.flag('deletionProtection');
  const diskEncryption = fields?.flag('diskEncryption') ?? false;
  if (fields !== undefined && diskEncryption && talosVersion !== undefined) {
    checkEncryption(fields, talosVersion);
  }
  return {
    diskEncryption,
    enableWorkloadProxy: fields?.flag('enableWorkloadProxy') ?? false,
    useEmbeddedDiscoveryService: fields?.flag('useEmbeddedDiscoveryService') ?? false,
    ...(disablePublicDiscoveryService !== undefined && { disablePublicDiscoveryService }),
    ...readKonnectivity(fields, context),
    ...(deletionProtection !== undefined && { deletionProtection }),
    enableNodeAuditSkip: fields?.flag('enableNodeAuditSkip') ?? false,
    backupIntervalSeconds: fields === undefined ? backupDefault : readBackupInterval(fields, backupDefault),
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

function readBackupInterval(fields: Fields, byDefault: number): number {
  const spot = fields.get('backupConfiguration');
  const backup = spot && openFields(spot, { keys: ['interval'] }, fields.report);
  const bounds = { min: HOUR, max: 24 * HOUR, default: byDefault, zeroIsOff: true };
  return backup === undefined ? byDefault : readSeconds(backup, 'interval', bounds);
}
