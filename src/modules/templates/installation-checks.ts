import { Injectable } from '@nestjs/common';
import { checkEndpoints } from '../../domain/clusters/check-endpoints';
import { checkUnavailableFields } from '../../domain/clusters/check-unavailable-fields';
import { isManaged, type ClusterSpec } from '../../domain/clusters/cluster-spec';
import { checkImageFields, listImageFields } from '../../domain/schematic/check-image-fields';
import type { Violation, CheckVerdict } from '../../domain/shared/errors';
import { readVersion } from '../../domain/versions/parse-version';
import { Config } from '../../platform/config/config';
import { unusableAddresses } from '../../platform/config/public-addresses';
import { BackupAvailability } from '../clusters/backup-availability';
import type { ClusterRow } from '../clusters/cluster-rows';
import { expectsBackup } from '../clusters/upgrade-backup';
import { ManagedCatalogue } from './managed-catalogue.repository';
import { ExtensionCatalogue } from './ports/extension-catalogue';

export const MANAGED_DISABLED: Violation = {
  path: 'ControlPlane.managed',
  code: 'MANAGED_CONTROL_PLANES_DISABLED',
  reason: 'Managed control planes are disabled in this installation.',
  remedy: 'Set machines or machineClass in ControlPlane, or ask the platform operator to enable them.',
};

const NO_BACKUP_STORE: Violation = {
  path: 'ControlPlane.managed',
  code: 'BACKUP_STORE_MISSING',
  reason: 'This installation has no backup store, so the control plane could not be backed up.',
  remedy:
    'Ask the platform operator to set BACKUP_BUCKET or BACKUP_DIR, or BACKUPS=off to run without backups.',
};

/** Reports the template fields that this installation does not support, so that they are not silently ignored. */
@Injectable()
export class InstallationChecks {
  constructor(
    private readonly config: Config,
    private readonly catalogue: ManagedCatalogue,
    private readonly extensions: ExtensionCatalogue,
    private readonly backups: BackupAvailability,
  ) {}

  /** It may call the Image Factory, so call it outside a transaction. */
  async check(spec: ClusterSpec): Promise<CheckVerdict> {
    const { LINK_URL, IMAGE_FACTORY_URL, TLS_ROOT_CERT } = this.config.values;
    const fields = checkUnavailableFields(spec, LINK_URL !== undefined && IMAGE_FACTORY_URL !== undefined);
    const endpoints = checkEndpoints(spec, {
      unusable: unusableAddresses(this.config.values),
      hasPrivateCa: TLS_ROOT_CERT !== undefined,
    });
    const hasImages = listImageFields(spec).length > 0 && readVersion(spec.talosVersion) !== undefined;
    const images = hasImages
      ? checkImageFields(spec, await this.extensions.list(spec.talosVersion))
      : undefined;
    return {
      violations: [
        ...fields.violations,
        ...endpoints.violations,
        ...(images?.violations ?? []),
        ...(await this.checkManaged(spec)),
      ],
      warnings: [...fields.warnings, ...endpoints.warnings, ...(images?.warnings ?? [])],
    };
  }

  /** The checks for a new cluster only. A stored cluster still syncs without a backup store. */
  async checkCreate(spec: ClusterSpec): Promise<Violation[]> {
    const { MANAGED_CONTROL_PLANES, BACKUPS } = this.config.values;
    const needsStore = isManaged(spec) && MANAGED_CONTROL_PLANES && BACKUPS !== 'off';
    return needsStore && !(await this.backups.hasStore()) ? [NO_BACKUP_STORE] : [];
  }

  async expectsBackup(cluster: ClusterRow, after: ClusterSpec): Promise<boolean> {
    return expectsBackup(cluster, after, await this.backups.hasStore());
  }

  /** Gives the same error for a provider that does not exist and for a hidden one. */
  private async checkManaged(spec: ClusterSpec): Promise<Violation[]> {
    const { source } = spec.controlPlane;
    if (isManaged(spec) && !this.config.values.MANAGED_CONTROL_PLANES) {
      return [MANAGED_DISABLED];
    }
    const aliases = source.kind === 'managed' ? await this.catalogue.aliases() : [];
    if (source.kind !== 'managed' || aliases.includes(source.provider)) {
      return [];
    }
    return [
      {
        path: 'ControlPlane.managed.provider',
        code: 'PROVIDER_UNKNOWN',
        reason: `Unknown provider ${JSON.stringify(source.provider)} for managed control planes.`,
        remedy:
          aliases.length === 0
            ? 'No providers are available: contact the platform operator.'
            : `Choose one of: ${aliases.join(', ')}.`,
      },
    ];
  }
}
