import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { preflightUpgrade, upgradeOrder } from '../../../domain/preview/preflight-upgrade';
import type { Hold } from '../../../domain/shared/hold';
import { TenantUnitOfWork } from '../../tenancy/tenant-unit-of-work';
import { ClusterRepository, type StoredHold } from '../../clusters/cluster.repository';
import { existing } from '../../clusters/existing-cluster';
import { StoredTemplate } from '../../templates/stored-template';
import { upgradeHoldOf, upgradeKinds } from '../../clusters/upgrade-run';
import { withVersions } from '../upgrade-request';
import { PlanUpgrade, type UpgradePlan } from './plan-upgrade.query';

const MACHINES = 1000;

@QueryHandler(PlanUpgrade)
export class PlanUpgradeHandler implements IQueryHandler<PlanUpgrade> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly own: StoredTemplate,
  ) {}

  async execute({ tenantId, cluster: name, input, terms }: PlanUpgrade): Promise<UpgradePlan> {
    const { cluster, machines } = await this.work.run(tenantId, async (tx) => {
      const found = existing(await this.clusters.find(tx, name), name);
      const page = await this.clusters.listMachines(tx, found.id, { size: MACHINES, after: undefined });
      return { cluster: found, machines: page.items };
    });
    const preview = await this.own.preview(tenantId, name, withVersions(input), terms);
    const dated = (hold: StoredHold): Hold => ({ ...hold, at: new Date(hold.at) });
    const held = upgradeHoldOf({ ...cluster, spec: preview.spec });
    const holds = [...(cluster.pause === null ? [] : [dated(cluster.pause)]), ...(held ? [held] : [])];
    return {
      preview,
      operations: upgradeKinds(cluster.spec, preview.spec),
      checks: preflightUpgrade({ conditions: cluster.conditions, machines, holds }),
      machines: upgradeOrder(machines),
    };
  }
}
