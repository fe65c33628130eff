import { Injectable } from '@nestjs/common';
import { QueryBus } from '@nestjs/cqrs';
import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import { DomainError } from '../../domain/shared/errors';
import { STANDBY_TENANT_ID } from '../../domain/standbys/standby';
import { starterTemplate } from '../../domain/templates/starter-template';
import { chooseStarterVersions } from '../../domain/versions/choose-starter-versions';
import { VersionRules } from '../releases/version-rules';
import type { TemplateSource } from '../templates/ports/template-compiler';
import { CheckTemplate } from '../templates/queries/check-template.query';
import type { PoolKey } from '../templates/standbys/standby.repository';
import { formatViolation } from '../../domain/shared/display-labels';

/** A standby has no data, so its backups start with the claim. These lines become part of the Cluster document. */
const NO_BACKUPS = 'features:\n  backupConfiguration:\n    interval: 0s\n';

export function standbyTemplate(name: string, pool: PoolKey): TemplateSource {
  return { template: NO_BACKUPS + starterTemplate({ ...pool, name }), files: {}, fileName: 'standby' };
}

/** Works out the spec of a pool's standbys, with the checks of any other new cluster. */
@Injectable()
export class StandbyTemplates {
  constructor(
    private readonly rules: VersionRules,
    private readonly queries: QueryBus,
  ) {}

  /** Returns the spec, or why the installation does not allow it. */
  async check(pool: PoolKey): Promise<{ readonly spec: ClusterSpec } | { readonly problem: string }> {
    const versions = chooseStarterVersions(
      {
        talosVersion: pool.talosVersion || undefined,
        kubernetesVersion: pool.kubernetesVersion || undefined,
      },
      await this.rules.contextFor({ tenantId: STANDBY_TENANT_ID, tier: pool.size, managed: true }),
    );
    const source = standbyTemplate('standby', { ...pool, ...versions });
    try {
      const { spec } = await this.queries.execute(new CheckTemplate(STANDBY_TENANT_ID, source));
      return { spec };
    } catch (error) {
      if (error instanceof DomainError && error.violations.length > 0) {
        return { problem: error.violations.map(formatViolation).join(' ') };
      }
      throw error;
    }
  }
}
