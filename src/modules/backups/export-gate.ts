import { Injectable } from '@nestjs/common';
import { refuseExport } from '../../domain/exports/export-policy';
import { Config } from '../../platform/config/config';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { TenantRepository } from '../access/tenant.repository';

@Injectable()
export class ExportGate {
  constructor(
    private readonly tenants: TenantRepository,
    private readonly config: Config,
  ) {}

  /** Throws unless the operator allows the transaction's tenant to export. */
  async admit(tx: TenantTx): Promise<void> {
    const refusal = refuseExport(await this.tenants.own(tx), this.config.values.CLUSTER_EXPORT);
    if (refusal !== undefined) {
      throw refusal;
    }
  }
}
