import { Injectable } from '@nestjs/common';
import { QueryBus } from '@nestjs/cqrs';
import type { AccessKey } from '../../domain/access/access-matrix';
import { assertNever } from '../../domain/shared/assert-never';
import type { Cursor } from '../../platform/http/paging';
import type { ClusterOverview } from '../clusters/cluster-rows';
import { ClusterRepository } from '../clusters/cluster.repository';
import { ClusterMachineRepository } from '../clusters/machines/cluster-machine.repository';
import { presentCluster, presentClusterMachine } from '../clusters/clusters.schemas';
import type { Viewer } from '../clusters/evaluate-cluster-actions';
import { EventRepository } from '../events/event.repository';
import { presentEvent } from '../events/events.schemas';
import { MachineClassRepository } from '../machines/machine-class.repository';
import { MachineRepository } from '../machines/machine.repository';
import { presentMachine, presentMachineClass } from '../machines/machines.schemas';
import { OperationRepository } from '../operations/operation.repository';
import { presentOperation } from '../operations/operations.schemas';
import { presentProvider } from '../providers/providers.schemas';
import { TenantProviderRepository } from '../providers/tenant-provider.repository';
import { SupportSessionRepository } from '../support/support-session.repository';
import { presentSupportSession } from '../support/support.schemas';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { TokenRepository } from '../tenancy/token.repository';
import { presentToken } from '../tenancy/tokens.schemas';
import { GetTenant } from '../tenants/tenants.query';
import { presentTenant, visibleTenant } from '../tenants/tenants.schemas';

/** The kinds that a tenant can watch. Machine requests are excluded, because managed ones belong to the platform. */
export const WATCHED_KINDS = [
  'Cluster',
  'ClusterMachine',
  'Operation',
  'Event',
  'Machine',
  'MachineClass',
  'Provider',
  'Token',
  'SupportSession',
  'Tenant',
] as const;
export type WatchedKind = (typeof WATCHED_KINDS)[number];

/** Watching a kind needs its list permission. */
export const ACCESS_OF_KIND: Readonly<Record<WatchedKind, AccessKey>> = {
  Cluster: { resource: 'cluster', verb: 'list' },
  ClusterMachine: { resource: 'cluster-machine', verb: 'list' },
  Operation: { resource: 'operation', verb: 'list' },
  Event: { resource: 'event', verb: 'list' },
  Machine: { resource: 'machine', verb: 'list' },
  MachineClass: { resource: 'machine-class', verb: 'get' },
  Provider: { resource: 'provider', verb: 'list' },
  Token: { resource: 'token', verb: 'list' },
  SupportSession: { resource: 'support-session', verb: 'list' },
  Tenant: { resource: 'tenant', verb: 'get' },
};

export interface InitialObject {
  readonly kind: WatchedKind;
  readonly object: object;
}

const PAGE = 200;

/** Presents objects for a watch exactly as a GET would. */
@Injectable()
export class WatchedObjects {
  constructor(
    private readonly clusters: ClusterRepository,
    private readonly clusterMachines: ClusterMachineRepository,
    private readonly operations: OperationRepository,
    private readonly events: EventRepository,
    private readonly machines: MachineRepository,
    private readonly classes: MachineClassRepository,
    private readonly providers: TenantProviderRepository,
    private readonly tokens: TokenRepository,
    private readonly supportSessions: SupportSessionRepository,
    private readonly queries: QueryBus,
  ) {}

  /** Returns undefined if the object no longer exists. */
  async present(tx: TenantTx, viewer: Viewer, kind: WatchedKind, id: string): Promise<object | undefined> {
    const as = <T>(row: T | undefined, show: (row: T) => object): object | undefined =>
      row === undefined ? undefined : show(row);
    switch (kind) {
      case 'Cluster':
        return as(await this.clusters.findOverview(tx, { id }), (row) => presentCluster(row, viewer));
      case 'ClusterMachine':
        return as(await this.clusterMachines.find(tx, id), (row) => presentClusterMachine(row, viewer));
      case 'Operation':
        return as(await this.operations.find(tx, id), (row) => presentOperation(row, viewer.principal));
      case 'Event':
        return as(await this.events.findById(tx, id), presentEvent);
      case 'Machine':
        return as(await this.machines.findById(tx, id), presentMachine);
      case 'MachineClass':
        return as(await this.classes.findById(tx, id), presentMachineClass);
      case 'Provider':
        return as(await this.providers.findById(tx, id), presentProvider);
      case 'Token':
        return as(await this.tokens.findById(tx, id), presentToken);
      case 'SupportSession':
        return as(await this.supportSessions.find(tx, id), presentSupportSession);
      case 'Tenant':
        return presentTenant(
          visibleTenant(await this.queries.execute(new GetTenant(viewer.tenant.name)), viewer.principal),
        );
      default:
        return assertNever(kind);
    }
  }

  /** A watch's initial objects: all clusters and the newest operations. Other kinds start with their next change. */
  async initial(
    tx: TenantTx,
    viewer: Viewer,
    kinds: readonly WatchedKind[],
  ): Promise<readonly InitialObject[]> {
    const clusters = kinds.includes('Cluster') ? await this.allClusters(tx) : [];
    const operations = kinds.includes('Operation')
      ? (await this.operations.list(tx, {}, { size: PAGE, after: undefined })).items
      : [];
    return [
      ...clusters.map((row) => ({ kind: 'Cluster' as const, object: presentCluster(row, viewer) })),
      ...operations.map((row) => ({
        kind: 'Operation' as const,
        object: presentOperation(row, viewer.principal),
      })),
    ];
  }

  private async allClusters(tx: TenantTx): Promise<readonly ClusterOverview[]> {
    const rows: ClusterOverview[] = [];
    let after: Cursor | undefined;
    do {
      const page = await this.clusters.list(tx, { size: PAGE, after });
      rows.push(...page.items);
      after = page.next;
    } while (after !== undefined);
    return rows;
  }
}
