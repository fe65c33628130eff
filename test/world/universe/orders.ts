/**
 * What tenants and operators ask for. Syncs, retries, holds, rotations and restores run through the real handlers, which
 * may refuse them. The other orders are written as their commands write them.
 */
import { autoscaledSource } from '../../../src/domain/clusters/autoscale-range';
import type { AutoscaleRange, ClusterSpec } from '../../../src/domain/clusters/cluster-spec';
import { listMachineSets } from '../../../src/domain/clusters/list-machine-sets';
import { listTenantPatches } from '../../../src/domain/clusters/list-tenant-patches';
import { changesMachines, type PlatformUpgrade } from '../../../src/domain/maintenance/maintenance-record';
import type { RequestedRepair } from '../../../src/domain/machines/repair';
import { lacksBackupsToMove } from '../../../src/domain/moves/preview-move';
import { isUnfinished, type StoredMove } from '../../../src/domain/planner/model/move-view';
import { NEWEST_CONFIG_REVISION } from '../../../src/domain/platform-config/config-revisions';
import { ClusterRepository } from '../../../src/modules/clusters/cluster.repository';
import { ClusterMachineRepository } from '../../../src/modules/clusters/machines/cluster-machine.repository';
import type { ClusterRow } from '../../../src/modules/clusters/cluster-rows';
import { OperationRepository } from '../../../src/modules/operations/operation.repository';
import { ClusterOperations } from '../../../src/modules/clusters/cluster-operations';
import { refuseRepair } from '../../../src/modules/clusters/evaluate-cluster-actions';
import { TenantUnitOfWork, type TenantTx } from '../../../src/database/tenant-unit-of-work';
import { DomainError } from '../../../src/domain/shared/errors';
import { compareVersions } from '../../../src/domain/versions/parse-version';
import {
  WithdrawRelease,
  WithdrawReleaseHandler,
} from '../../../src/modules/releases/withdraw-release.command';
import {
  RestoreCluster,
  RestoreClusterHandler,
} from '../../../src/modules/clusters/commands/restore-cluster.command';
import { RotateCa, RotateCaHandler } from '../../../src/modules/clusters/commands/rotate-ca.command';
import {
  SyncTemplate,
  SyncTemplateHandler,
} from '../../../src/modules/templates/commands/sync-template.command';
import { RetryUpgrade, RetryUpgradeHandler } from '../../../src/modules/upgrades/retry-upgrade.command';
import {
  SetUpgradeHold,
  SetUpgradeHoldHandler,
} from '../../../src/modules/upgrades/set-upgrade-hold.command';
import type { Invocation } from '../../../src/platform/http/invocation';
import { A_SPEC } from '../../support/a-cluster';
import { CALLERS, Handlers, invocationOf, type Sender } from './handlers';
import { templateOf } from './spec-templates';
import { runUpgradeResets } from './upgrade-resets';
import { ClusterInspector } from '../../../src/modules/clusters/ports/cluster-inspector';
import type { Tenant, World } from './world';
import {
  CancelRestore,
  CancelRestoreHandler,
} from '../../../src/modules/clusters/commands/cancel-restore.command';
import {
  ExtendCluster,
  ExtendClusterHandler,
} from '../../../src/modules/clusters/commands/extend-cluster.command';

const WORKERS = { name: 'workers', role: 'worker', patches: [], labels: {}, annotations: {} } as const;

export interface NewCluster {
  readonly size: string;
  readonly workers: number;
  readonly isHidden?: boolean;
  readonly talosVersion?: string;
  readonly konnectivity?: boolean;
}

export class Orders {
  private readonly handlers: Handlers;
  private readonly work: TenantUnitOfWork;
  private readonly operations: ClusterOperations;
  private readonly clusters = new ClusterRepository();
  private readonly machines = new ClusterMachineRepository();
  private readonly running = new OperationRepository();
  /** By cluster name, why its latest command was refused. */
  private readonly refusals = new Map<string, DomainError>();
  /** A command reads the cluster that the previous one has left. */
  private lastCommand: Promise<void> = Promise.resolve();

  constructor(
    private readonly world: World,
    private readonly storesDowngrades = false,
  ) {
    this.handlers = new Handlers(world);
    this.work = this.handlers.get(TenantUnitOfWork);
    this.operations = this.handlers.get(ClusterOperations);
    runUpgradeResets(world, this.handlers.get(ClusterInspector), ({ invocation, cluster, input, terms }) =>
      this.change(
        world.tenants.find(({ id }) => id === invocation.tenantId) as Tenant,
        cluster,
        (spec) => ({ ...spec, ...input }),
        terms.platform,
      ),
    );
  }

  /** Undefined if the latest command for the cluster was accepted. */
  refusalOf(name: string): DomainError | undefined {
    return this.refusals.get(name);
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

  change(
    tenant: Tenant,
    name: string,
    revise: (spec: ClusterSpec) => ClusterSpec,
    platform?: PlatformUpgrade,
  ): Promise<void> {
    return this.send(tenant, name, platform ? 'operator' : 'tenant', 'sync', async (invocation, cluster) => {
      const spec = revise(cluster.spec);
      this.publish(spec.talosVersion);
      await (this.storesDowngrades && isDowngrade(cluster.spec, spec)
        ? this.store(tenant, cluster, spec)
        : this.sync(invocation, spec, platform));
      if (platform === undefined && changesMachines(cluster.spec, spec)) {
        this.world.requestChange(name);
      }
    });
  }

  /** Syncs with `--allow-unprotected`. If the spec is unchanged, that waives the backup for the work under way. */
  private async sync(invocation: Invocation, spec: ClusterSpec, platform?: PlatformUpgrade): Promise<void> {
    const terms = { allowUnprotected: true, platform };
    await this.handlers
      .get(SyncTemplateHandler)
      .execute(new SyncTemplate(invocation, templateOf(spec), terms));
  }

  private store(tenant: Tenant, { id }: ClusterRow, spec: ClusterSpec): Promise<void> {
    return this.work.run(tenant.id, async (tx) => {
      const stored = await this.clusters.update(tx, id, { ...writeOf(spec), upgradeHold: null });
      await this.operations.start(tx, stored, 'update', 'tenant');
    });
  }

  /** The Image Factory has every release that a run names. */
  private publish(version: string): void {
    const releases = this.world.database.table('talosRelease');
    if (releases.find({ where: { version } }).length === 0) {
      releases.insert({ tenantId: this.world.platformId, version, discoveredAt: new Date() });
    }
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

  extend(tenant: Tenant, name: string, seconds: number, onAccepted: () => void): Promise<void> {
    return this.send(tenant, name, 'tenant', 'extend', async (invocation) => {
      await this.handlers.get(ExtendClusterHandler).execute(new ExtendCluster(invocation, name, seconds));
      onAccepted();
    });
  }

  /** An operator's retry is no request of the tenant, so the window still binds. */
  retryUpgrade(tenant: Tenant, name: string, by: Sender = 'tenant'): Promise<void> {
    return this.send(tenant, name, by, 'retry', async (invocation) => {
      await this.handlers.get(RetryUpgradeHandler).execute(new RetryUpgrade(invocation, CALLERS[by], name));
      if (by === 'tenant') {
        this.world.requestChange(name);
        await this.sync(invocation, this.world.clusterNamed(name)?.['spec'] as ClusterSpec);
      }
    });
  }

  /** Starts the work that waits for a window or was blocked by a disruption budget. */
  startMaintenance(tenant: Tenant, name: string): Promise<void> {
    return this.on(tenant, name, async (tx, cluster) => {
      this.world.requestChange(name);
      await this.clusters.requestChanges(tx, cluster.id);
      await this.clusters.setMaintenance(tx, cluster.id, {
        ...cluster.maintenance,
        startedAt: new Date().toISOString(),
      });
      await this.operations.announce(tx, cluster.id);
    });
  }

  /** Restores the chosen backup, by default the newest. Nothing if the cluster has none. */
  restore(
    tenant: Tenant,
    name: string,
    {
      chosen,
      by = 'tenant',
      allowUnprotected = false,
    }: { chosen?: string; by?: Sender; allowUnprotected?: boolean } = {},
  ): Promise<void> {
    return this.send(tenant, name, by, 'restore', async (invocation, cluster) => {
      const backup = chosen ?? cluster.backup?.newest?.id;
      if (backup !== undefined) {
        const input = { backup, reason: 'lost', allowUnprotected };
        const command = new RestoreCluster(invocation, CALLERS[by], name, input);
        await this.handlers.get(RestoreClusterHandler).execute(command);
      }
    });
  }

  async cancelRestore(tenant: Tenant, name: string): Promise<void> {
    await this.send(tenant, name, 'tenant', 'cancel-restore', async (invocation) => {
      const command = new CancelRestore(invocation, CALLERS.tenant, name, 'wrong backup');
      await this.handlers.get(CancelRestoreHandler).execute(command);
    });
  }

  rotateCa(
    tenant: Tenant,
    name: string,
    replaceDiscoveryIdentity = false,
    replaceSigningKey = false,
  ): Promise<void> {
    return this.send(tenant, name, 'tenant', 'rotate-ca', async (invocation, { spec }) => {
      const input = { reason: 'leaked', graceSeconds: 0, replaceDiscoveryIdentity, replaceSigningKey };
      await this.handlers.get(RotateCaHandler).execute(new RotateCa(invocation, name, input));
      this.world.requestChange(name);
      await this.sync(invocation, spec);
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
        this.world.replacedOnRequest.add(machine.name);
        await this.machines.mark(tx, machine, 'replace', { by: 'tenant', at: new Date(), reason: 'asked' });
        await this.operations.startReplacement(
          tx,
          cluster,
          { machineId: machine.id, supersedes: [] },
          'tenant',
        );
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
      const [target] = this.world.database.table('provider').find({ where: { id: providerId } });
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
      const [{ move } = {}] = this.world.database.table('cluster').find({ where: { id: cluster.id } });
      const [set] = this.world.database
        .table('machineSet')
        .find({ where: { clusterId: cluster.id, sourceKind: 'managed' } });
      const [placement] = this.world.database
        .table('machineRequestSet')
        .find({ where: { machineSetId: set?.['id'] } });
      const [provider] = this.world.database
        .table('provider')
        .find({ where: { id: placement?.['providerId'] } });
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

  holdUpgrade(tenant: Tenant, name: string, kind: 'paused' | 'aborted' | 'resumed'): Promise<void> {
    return this.send(tenant, name, 'tenant', `rollout ${kind}`, async (invocation) => {
      const input = kind === 'resumed' ? undefined : { kind, reason: 'asked' };
      await this.handlers.get(SetUpgradeHoldHandler).execute(new SetUpgradeHold(invocation, name, input));
    });
  }

  /** An operator withdraws a release because of this cluster. That applies to all clusters. */
  withdrawRelease(tenant: Tenant, name: string, version: string, use: string): Promise<void> {
    return this.send(tenant, name, 'operator', 'withdraw', async () => {
      const command = new WithdrawRelease(
        invocationOf(this.world.platformId, 'operator'),
        version,
        'bad',
        use,
      );
      await this.handlers.get(WithdrawReleaseHandler).execute(command);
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

  /** Sends a command, unless the cluster is gone. A refusal is a normal outcome. */
  private send(
    tenant: Tenant,
    name: string,
    by: Sender,
    verb: string,
    execute: (invocation: Invocation, cluster: ClusterRow) => Promise<void>,
  ): Promise<void> {
    const run = async (): Promise<void> => {
      this.refusals.delete(name);
      try {
        const cluster = await this.work.run(tenant.id, (tx) => this.clusters.find(tx, name));
        await (cluster && execute(invocationOf(tenant.id, by), cluster));
      } catch (error) {
        if (!(error instanceof DomainError)) {
          // Many orders are not awaited, so a rejection would go unnoticed.
          this.world.break(`an order failed: ${String((error as Error).stack)}`);
          return;
        }
        this.refusals.set(name, error);
        this.world.note(by, verb, name, 'refused', error.code, ...error.violations.map(({ code }) => code));
      }
    };
    this.lastCommand = this.lastCommand.then(run);
    return this.lastCommand;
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

const isDowngrade = (before: ClusterSpec, after: ClusterSpec): boolean =>
  compareVersions(after.talosVersion, before.talosVersion) < 0 ||
  compareVersions(after.kubernetesVersion, before.kubernetesVersion) < 0;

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
