import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import { refuseUnavailableChange } from '../../domain/templates/refuse-unavailable-change';
import { releaseInForce } from '../../domain/planner/observe/changes/release-in-force';
import { hasStopped } from '../../domain/planner/status/condition-queries';
import type { ReleaseInForce } from '../../domain/versions/version-verdict';
import { ClusterInspector } from '../clusters/ports/cluster-inspector';
import { DomainError } from '../../domain/shared/errors';
import { listUpgrades, type Upgrades, type UpgradeTarget } from '../../domain/versions/list-upgrades';
import type { ClusterRow } from '../clusters/cluster-rows';
import { existing } from '../clusters/existing-cluster';
import { ClusterRepository } from '../clusters/cluster.repository';
import { ClusterMachineRepository } from '../clusters/machines/cluster-machine.repository';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { BackupAvailability } from '../clusters/backup-availability';
import { expectsBackup } from '../clusters/upgrade-backup';
import { VersionRules } from './version-rules';

export interface ClusterUpgrades extends Upgrades {
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
}

export class ListUpgrades extends Query<ClusterUpgrades> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string,
  ) {
    super();
  }
}

@QueryHandler(ListUpgrades)
export class ListUpgradesHandler implements IQueryHandler<ListUpgrades> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly machines: ClusterMachineRepository,
    private readonly rules: VersionRules,
    private readonly backups: BackupAvailability,
    private readonly inspector: ClusterInspector,
  ) {}

  async execute({ tenantId, cluster: name }: ListUpgrades): Promise<ClusterUpgrades> {
    const { cluster, observedTalos } = await this.work.run(tenantId, async (tx) => {
      const found = await this.clusters.find(tx, name);
      const alive = refuseUnlessAlive(found, name);
      return { cluster: alive, observedTalos: await this.machines.observedTalosVersions(tx, alive.id) };
    });
    const { spec } = cluster;
    const { talosVersion, kubernetesVersion } = spec;
    const context = await this.rules.contextForSpec(tenantId, spec);
    const kubernetesSpan = cluster.kubernetesSpan ?? undefined;
    const living = { talosVersion, kubernetesVersion, observedTalos, kubernetesSpan };
    const { createdWithTalos } = cluster;
    const { talosReturns } = cluster.maintenance;
    const inForce = await this.findInForce(cluster);
    const found = listUpgrades({ ...living, createdWithTalos, inForce, talosReturns }, context);
    const isProtected = expectsBackup(cluster, spec, await this.backups.hasStore());
    return {
      talosVersion,
      kubernetesVersion,
      ...found,
      talos: found.talos.map((t) => asCarriedOut(t, spec, isProtected)),
    };
  }

  private async findInForce({ id, conditions }: ClusterRow): Promise<ReleaseInForce | undefined> {
    const inspected = hasStopped(conditions, 'TalosUpToDate') ? await this.inspector.inspect(id) : undefined;
    return inspected && releaseInForce(inspected.snapshot);
  }
}

/** Adds the warning that the upgrade of an only member needs a backup. */
function asCarriedOut(target: UpgradeTarget, before: ClusterSpec, isProtected: boolean): UpgradeTarget {
  if (!target.allowed) {
    return target;
  }
  const after = { ...before, talosVersion: target.version };
  const risks = refuseUnavailableChange({ before, after, allowUnprotected: isProtected });
  return { ...target, warnings: [...target.warnings, ...risks] };
}

function refuseUnlessAlive(found: ClusterRow | undefined, name: string): ClusterRow {
  const cluster = existing(found, name);
  if (cluster.deleteRequestedAt !== null) {
    throw new DomainError('refused', 'CLUSTER_DELETING', `cluster ${name} is being deleted`);
  }
  return cluster;
}
