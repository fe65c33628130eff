import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import {
  preflightUpgrade,
  upgradeOrder,
  type PreflightCheck,
  type PreflightMachine,
} from '../../domain/preview/preflight-upgrade';
import type { Hold } from '../../domain/shared/hold';
import type { StoredHold } from '../clusters/cluster-rows';
import { ClusterRepository } from '../clusters/cluster.repository';
import { ClusterMachineRepository } from '../clusters/machines/cluster-machine.repository';
import { existing } from '../clusters/existing-cluster';
import { upgradeHoldOf, upgradeKinds } from '../clusters/upgrade-run';
import type { OperationKind } from '../../domain/operations/step-table';
import type { ChangeTerms } from '../templates/ports/template-compiler';
import type { SyncPreview } from '../templates/preview-sync';
import { StoredTemplate } from '../templates/stored-template';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { withVersions, type UpgradeRequest } from './upgrade-request';

const MACHINES = 1000;

export interface UpgradePlan {
  readonly preview: SyncPreview;
  readonly operations: readonly OperationKind[];
  readonly checks: readonly PreflightCheck[];
  readonly machines: readonly PreflightMachine[];
}

/** Plans an upgrade machine by machine and checks whether it could start now. Changes nothing. */
export class PlanUpgrade extends Query<UpgradePlan> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string,
    readonly input: UpgradeRequest,
    readonly terms: ChangeTerms,
  ) {
    super();
  }
}

@QueryHandler(PlanUpgrade)
export class PlanUpgradeHandler implements IQueryHandler<PlanUpgrade> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly machines: ClusterMachineRepository,
    private readonly own: StoredTemplate,
  ) {}

  async execute({ tenantId, cluster: name, input, terms }: PlanUpgrade): Promise<UpgradePlan> {
    const { cluster, machines } = await this.work.run(tenantId, async (tx) => {
      const found = existing(await this.clusters.find(tx, name), name);
      const page = await this.machines.list(tx, found.id, { size: MACHINES, after: undefined });
      return { cluster: found, machines: page.items };
    });
    const preview = await this.own.preview(tenantId, name, withVersions(input), terms);
    const dated = (hold: StoredHold): Hold => ({ ...hold, at: new Date(hold.at) });
    const hold = upgradeHoldOf({ ...cluster, spec: preview.spec });
    // An abort holds no Kubernetes version that is asked for afterwards.
    const isPassed = hold?.kind === 'aborted' && hold.kubernetesVersion !== preview.spec.kubernetesVersion;
    const held = isPassed ? undefined : hold;
    const upgrades = upgradeKinds(cluster.spec, preview.spec);
    const onlyReturns = upgrades.length === 0 && preview.plan?.upgradeFate === 'returns';
    const holds = [...(cluster.pause === null ? [] : [dated(cluster.pause)]), ...(held ? [held] : [])];
    return {
      preview,
      operations: onlyReturns ? ['update'] : upgrades,
      checks: onlyReturns ? [] : preflightUpgrade({ conditions: cluster.conditions, machines, holds }),
      machines: onlyReturns ? [] : upgradeOrder(machines),
    };
  }
}
