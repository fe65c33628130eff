import { Injectable } from '@nestjs/common';
import { managedDefaults, type ManagedDefaults } from '../../domain/clusters/installation-profile';
import { Config } from '../../platform/config/config';
import { PLATFORM_TENANT } from '../tenancy/bootstrap-installation.command';
import { TenantRepository } from '../access/tenant.repository';

/** Reads what a new cluster takes from the installation. */
@Injectable()
export class CreationDefaults {
  constructor(
    private readonly config: Config,
    private readonly tenants: TenantRepository,
  ) {}

  async read(managed: boolean): Promise<ManagedDefaults> {
    if (!managed) {
      return { hiddenNodes: false, konnectivityDefault: false };
    }
    const { CONTROL_PLANE_NODES: controlPlaneNodes, LINK_URL } = this.config.values;
    const profile = (await this.tenants.find(PLATFORM_TENANT))?.profile;
    return managedDefaults({ profile, controlPlaneNodes, hasLink: LINK_URL !== undefined });
  }
}
