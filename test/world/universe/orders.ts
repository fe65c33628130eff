/** What tenants and operators ask for, written as the commands write it. */
import { autoscaledSource } from '../../../src/domain/clusters/autoscale-range';
import type { AutoscaleRange, ClusterSpec } from '../../../src/domain/clusters/cluster-spec';
import { listMachineSets } from '../../../src/domain/clusters/list-machine-sets';
import { listTenantPatches } from '../../../src/domain/clusters/list-tenant-patches';
import {
  changesMachines,
  recordChange,
  type PlatformUpgrade,
} from '../../../src/domain/maintenance/maintenance-record';
import type { RequestedRepair } from '../../../src/domain/machines/repair';
import { lacksBackupsToMove } from '../../../src/domain/moves/preview-move';
import { isUnfinished, type StoredMove } from '../../../src/domain/planner/model/move-view';
import { NEWEST_CONFIG_REVISION } from '../../../src/domain/platform-config/config-revisions';
import { ClusterRepository } from '../../../src/modules/clusters/cluster.repository';
import { ClusterMachineRepository } from '../../../src/modules/clusters/machines/cluster-machine.repository';
import type { ClusterRow } from '../../../src/modules/clusters/cluster-rows';
import type { OperationKind } from '../../../src/domain/operations/step-table';
import { OperationRepository } from '../../../src/modules/operations/operation.repository';
import { PrismaOutbox } from '../../../src/database/prisma/prisma-outbox';
import { PrismaTenantUnitOfWork } from '../../../src/database/prisma/prisma-tenant-unit-of-work';
import { ClusterOperations } from '../../../src/modules/clusters/cluster-operations';
import { openUpgrades } from '../../../src/modules/clusters/upgrade-run';
import { refuseRepair, refuseUpgradeRetry } from '../../../src/modules/clusters/evaluate-cluster-actions';
import type { TenantTx } from '../../../src/database/tenant-unit-of-work';
import { A_SPEC } from '../../support/a-cluster';
import type { MemoryDatabase } from '../database/memory-database';
import type { Tenant } from './world';

const WORKERS = { name: 'workers', role: 'worker', patches: [], labels: {}, annotations: {} } as const;

export interface NewCluster {
  readonly size: string;
  readonly workers: number;
  readonly isHidden?: boolean;
  readonly talosVersion?: string;
  readonly konnectivity?: boolean;
}

export class Orders {
  private readonly work: PrismaTenantUnitOfWork;
  private readonly clusters = new ClusterRepository();
  private readonly machines = new ClusterMachineRepository();
  private readonly running = new OperationRepository();
  private readonly operations = new ClusterOperations(this.running, new PrismaOutbox());

  constructor(
    private readonly database: MemoryDatabase,
    /** Is told when a tenant asks for a cluster's machines to be upgraded or reconfigured. */
    private readonly asked: (name: string) => unknown = () => undefined,
    /** Is told the hostname of a machine whose replacement is requested. */
    private readonly replaced: (hostname: string) => unknown = () => undefined,
  ) {
    this.work = new PrismaTenantUnitOfWork(database.app);
  }

  create(
    tenant: Tenant,
    name: string,
    { size, workers, isHidden = false, talosVersion = '1.12.6', konnectivity = false }: NewCluster,
    backupIntervalSeconds: number,
  ): Promise<string> {
    const features = { ...A_SPEC.features, backupIntervalSeconds };
    const spec = sized({ ...A_SPEC, name, features, talosVersion, kubernetesVersion: '1.35.2' }, size);
    return this.work.run(tenant.id, async (tx) => {
      const write = writeOf(workers > 0 ? withWorkers(spec, tenant, workers) : spec);
      const cluster = await this.clusters.create(tx, {
        ...write,
        endpointHost: `${name}.${tenant.name}.test`,
        hiddenNodes: isHidden,
        konnectivityDefault: konnectivity,
        configRevision: NEWEST_CONFIG_REVISION,
      });
      await this.operations.start(tx, cluster, 'create', 'tenant');
      return cluster.id;
    });
  }

  /** Nothing when the cluster is being deleted. */
  change(
    tenant: Tenant,
    name: string,
    revise: (spec: ClusterSpec) => ClusterSpec,
    platform?: PlatformUpgrade,
  ): Promise<void> {
    return this.on(tenant, name, async (tx, cluster) => {
      const spec = revise(cluster.spec);
      const changed = await this.clusters.update(tx, cluster.id, {
        ...writeOf(spec),
        maintenance: recordChange(cluster.maintenance, [cluster.spec, spec], platform, new Date()),
        upgradeHold: null,
      });
      if (platform === undefined && changesMachines(cluster.spec, spec)) {
        this.asked(name);
        await this.clusters.requestChanges(tx, cluster.id, true);
      }
      await this.startUnprotected(tx, changed, 'update');
    });
  }

  /** Starts an operation as a tenant who passes `--allow-unprotected`. */
  private async startUnprotected(tx: TenantTx, cluster: ClusterRow, kind: OperationKind): Promise<void> {
    const { id } = await this.operations.start(tx, cluster, kind, 'tenant');
    await this.running.waiveBackup(tx, id);
  }

  autoscale(tenant: Tenant, name: string, range: AutoscaleRange): Promise<void> {
    const workers = [{ ...WORKERS, source: autoscaledSource(tenant.className, range) }];
    return this.change(tenant, name, (spec) => ({ ...spec, workers }));
  }

  delete(tenant: Tenant, name: string): Promise<void> {
    return this.on(tenant, name, async (tx, cluster) => {
      const marked = await this.clusters.requestDelete(tx, cluster.id, new Date());
      await this.operations.start(tx, marked, 'delete', 'tenant');
    });
  }

  retryUpgrade(tenant: Tenant, name: string): Promise<void> {
    return this.on(tenant, name, async (tx, cluster) => {
      this.asked(name);
      await this.clusters.retryUpgrade(tx, cluster.id, new Date());
      await this.startUnprotected(tx, cluster, 'update');
    });
  }

  /** A platform admin's retry, unless it is refused. It is no request of the tenant, so the window still binds. */
  retryAsOperator(tenant: Tenant, name: string): Promise<void> {
    return this.on(tenant, name, async (tx, cluster) => {
      if (refuseUpgradeRetry(cluster, 'platform-admin') === undefined) {
        await this.clusters.liftHalts(tx, cluster.id, new Date());
        await this.operations.restartUpgrade(tx, cluster, openUpgrades(cluster), 'operator');
      }
    });
  }

  /** Starts the work that waits for a window or was blocked by a disruption budget. */
  startMaintenance(tenant: Tenant, name: string): Promise<void> {
    return this.on(tenant, name, async (tx, cluster) => {
      this.asked(name);
      await this.clusters.requestChanges(tx, cluster.id);
      await this.clusters.setMaintenance(tx, cluster.id, {
        ...cluster.maintenance,
        startedAt: new Date().toISOString(),
      });
      await this.operations.announce(tx, cluster.id);
    });
  }

  /** What people do when a control plane does not come back. */
  restore(
    tenant: Tenant,
    name: string,
    { chosen, by = 'tenant' }: { chosen?: { id: string; takenAt: string }; by?: 'tenant' | 'operator' } = {},
  ): Promise<void> {
    return this.on(tenant, name, async (tx, cluster) => {
      const newest = chosen ?? cluster.backup?.newest;
      if (
        newest !== undefined &&
        cluster.restore?.by !== 'tenant' &&
        (by === 'tenant' || cluster.restore === null)
      ) {
        const from = { backupId: newest.id, clusterId: cluster.id, takenAt: newest.takenAt, formerNodes: [] };
        const word = { by, at: new Date().toISOString(), reason: 'lost' };
        const terms = by === 'operator' && { onlyIfDown: true as const };
        await this.clusters.restore(tx, cluster.id, { ...from, ...word, ...terms });
        await this.operations.start(tx, cluster, 'restore', by);
      }
    });
  }

  rotateCa(tenant: Tenant, name: string, replaceDiscoveryIdentity = false): Promise<void> {
    return this.on(tenant, name, async (tx, cluster) => {
      if (cluster.caRotation === null && cluster.bootstrappedAt !== null) {
        const word = {
          by: 'tenant',
          at: new Date().toISOString(),
          reason: 'leaked',
          replaceDiscoveryIdentity,
        };
        this.asked(name);
        await this.clusters.rotateCa(tx, cluster.id, word);
        await this.startUnprotected(tx, cluster, 'rotate-ca');
      }
    });
  }

  /** Requests the replacement of the named machine, by default one of the control plane. */
  replace(tenant: Tenant, name: string, hostname?: string): Promise<void> {
    return this.on(tenant, name, async (tx, cluster) => {
      const { items } = await this.machines.list(tx, cluster.id, { size: 50, after: undefined });
      const machine = items.find((m) =>
        hostname === undefined ? m.role === 'control-plane' : m.name === hostname,
      );
      if (machine !== undefined) {
        this.replaced(machine.name);
        await this.machines.mark(tx, machine, 'replace', { by: 'tenant', at: new Date(), reason: 'asked' });
        await this.operations.start(tx, cluster, 'remediate', 'tenant');
      }
    });
  }

  /** An operator's repair of a control-plane machine. `choose` picks it. */
  repair(
    tenant: Tenant,
    name: string,
    kind: RequestedRepair,
    choose: <T extends { readonly name: string }>(all: readonly T[]) => T | undefined,
    terms: { readonly isOverride?: true } = {},
  ): Promise<void> {
    return this.on(tenant, name, async (tx, cluster) => {
      const { items } = await this.machines.list(tx, cluster.id, { size: 50, after: undefined });
      const machine = choose(items.filter((m) => m.managed && refuseRepair(m) === undefined));
      if (
        machine !== undefined &&
        (await this.running.findUnfinished(tx, cluster.id, 'repair')) === undefined
      ) {
        await this.machines.mark(tx, machine, kind, {
          by: 'operator',
          at: new Date(),
          reason: 'asked',
          ...terms,
        });
        await this.operations.start(tx, cluster, 'repair', 'operator');
      }
    });
  }

  /** Nothing if the provider has been declared lost. */
  move(tenant: Tenant, name: string, providerId: string): Promise<void> {
    return this.on(tenant, name, async (tx, cluster) => {
      const [target] = this.database.table('provider').find({ where: { id: providerId } });
      if (target?.['loss'] !== null) {
        return;
      }
      const request = {
        by: 'operator',
        at: new Date().toISOString(),
        reason: 'asked',
        overridesWindow: false,
      };
      await this.clusters.setMove(tx, cluster.id, {
        ...request,
        providerId,
        to: target['name'] as string,
        state: 'waiting',
      });
      await this.operations.announce(tx, cluster.id);
    });
  }

  /** Nothing when the cluster has an open move, or may not be moved. */
  convert(tenant: Tenant, name: string): Promise<void> {
    return this.on(tenant, name, async (tx, cluster) => {
      const [{ move } = {}] = this.database.table('cluster').find({ where: { id: cluster.id } });
      const [set] = this.database
        .table('machineSet')
        .find({ where: { clusterId: cluster.id, sourceKind: 'managed' } });
      const [placement] = this.database
        .table('machineRequestSet')
        .find({ where: { machineSetId: set?.['id'] } });
      const [provider] = this.database.table('provider').find({ where: { id: placement?.['providerId'] } });
      if (
        provider === undefined ||
        isUnfinished(move as StoredMove | null) ||
        lacksBackupsToMove(cluster.spec)
      ) {
        return;
      }
      await this.clusters.setMove(tx, cluster.id, {
        by: 'operator',
        at: new Date().toISOString(),
        reason: 'asked',
        overridesWindow: false,
        providerId: provider['id'] as string,
        to: provider['name'] as string,
        converts: true,
        state: 'waiting',
      });
      await this.operations.announce(tx, cluster.id);
    });
  }

  setPause(tenant: Tenant, name: string, isPaused: boolean): Promise<void> {
    const set = async (tx: TenantTx, cluster: ClusterRow): Promise<void> => {
      await this.clusters.setPause(tx, cluster.id, isPaused ? askedByTenant() : null);
      await this.operations.announce(tx, cluster.id);
    };
    return this.on(tenant, name, set, !isPaused);
  }

  holdUpgrade(tenant: Tenant, name: string, isHeld: boolean): Promise<void> {
    return this.on(tenant, name, async (tx, { id, spec: { talosVersion, kubernetesVersion } }) => {
      const hold = { ...askedByTenant(), kind: 'paused', talosVersion, kubernetesVersion } as const;
      await this.clusters.setUpgradeHold(tx, id, isHeld ? hold : null);
      await this.operations.announce(tx, id);
    });
  }

  defragment(tenant: Tenant, name: string): Promise<void> {
    return this.on(tenant, name, async (tx, cluster) => {
      if ((await this.running.findUnfinished(tx, cluster.id, 'defragment')) === undefined) {
        const request = { by: 'operator', at: new Date().toISOString(), reason: 'asked' };
        await this.clusters.requestDefragmentation(tx, cluster.id, request);
        await this.operations.start(tx, cluster, 'defragment', 'operator');
      }
    });
  }

  private on(
    tenant: Tenant,
    name: string,
    order: (tx: TenantTx, cluster: ClusterRow) => Promise<void>,
    isAlsoForDeleted = false,
  ): Promise<void> {
    return this.work.run(tenant.id, async (tx) => {
      const cluster = await this.clusters.find(tx, name);
      if (cluster !== undefined && (cluster.deleteRequestedAt === null || isAlsoForDeleted)) {
        await order(tx, cluster);
      }
    });
  }
}

const askedByTenant = () => ({ by: 'tenant', at: new Date().toISOString(), reason: 'asked' });

const writeOf = (spec: ClusterSpec) => ({
  spec,
  templateText: '',
  sets: listMachineSets(spec),
  patches: listTenantPatches(spec),
});

export function sized(spec: ClusterSpec, size: string): ClusterSpec {
  const source = { kind: 'managed', provider: 'default', size } as const;
  return { ...spec, controlPlane: { ...spec.controlPlane, source } };
}

export function withWorkers(spec: ClusterSpec, { className }: Tenant, size: number): ClusterSpec {
  return { ...spec, workers: [{ ...WORKERS, source: { kind: 'class', className, size } }] };
}

/** A config patch; one with a mark cannot be taken without a reboot. */
export function patched(spec: ClusterSpec, number: number, needsReboot: boolean): ClusterSpec {
  const mark = needsReboot ? `reboot-mark-${number}` : `mark-${number}`;
  const content = `machine:\n  nodeAnnotations:\n    note: ${mark}\n`;
  return { ...spec, patches: [{ name: 'note', content }] };
}
