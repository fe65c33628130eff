import { Injectable } from '@nestjs/common';
import { isStaff } from '../../domain/access/staff-actor';
import type { OperationStep } from '../../domain/operations/operation-step';
import type { OperationKind } from '../../domain/operations/step-table';
import { DomainError } from '../../domain/shared/errors';
import { Prisma } from '../../generated/prisma/client';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { cutPage, type Page, type PageRequest } from '../../platform/http/paging';
import { newId } from '../../platform/ids';
import type { TenantTx } from '../../database/tenant-unit-of-work';

export const OPERATION_STATES = ['Pending', 'Running', 'Succeeded', 'Failed', 'Superseded'] as const;
export type OperationState = (typeof OPERATION_STATES)[number];

/** The kinds that platform operators start on a managed control plane. */
export const MAINTENANCE_KINDS: readonly OperationKind[] = ['remediate', 'repair', 'defragment'];

/** The kinds that apply a template. */
export const TEMPLATE_KINDS: readonly OperationKind[] = ['create', 'update', 'upgrade', 'upgrade-kubernetes'];

export interface OperationRow {
  readonly id: string;
  readonly clusterId: string | null;
  readonly clusterName: string | null;
  readonly kind: string;
  readonly state: OperationState;
  readonly generation: number;
  readonly steps: readonly Partial<OperationStep>[];
  readonly message: string;
  readonly error: { readonly code?: string; readonly message?: string } | null;
  readonly requestedBy: string;
  readonly createdAt: Date;
  readonly finishedAt: Date | null;
  readonly awaitsAcknowledgement: boolean;
  readonly machineId: string | null;
  /** Its cluster waits for a worker. Only `list` and `find` set it. */
  readonly isQueued?: boolean;
}

/** Platform operators see only what one of them requested. Tenants can request neither repairs nor defragmentations. */
export const isVisibleToStaff = ({ kind, requestedBy }: OperationRow): boolean =>
  ['remediate', 'delete', 'restore', 'upgrade', 'upgrade-kubernetes'].includes(kind)
    ? isStaff(requestedBy)
    : kind === 'repair' || kind === 'defragment';

export const operationNotFound = (id: string): DomainError =>
  new DomainError('not-found', 'OPERATION_NOT_FOUND', `there is no operation ${id}`);

export interface NewOperation {
  readonly machineId: string | null;
  readonly clusterId: string;
  readonly clusterName: string;
  readonly kind: OperationKind;
  readonly generation: number;
  readonly requestedBy: string;
}

export interface OperationFilter {
  readonly cluster?: string | undefined;
  readonly state?: OperationState | undefined;
  readonly clusterId?: string;
  readonly kinds?: readonly OperationKind[];
}

export type OperationChoice =
  | { readonly kinds: readonly OperationKind[] }
  | { readonly ids: readonly string[] };

const COLUMNS = Prisma.sql`id::text, cluster_id::text AS "clusterId", cluster_name AS "clusterName", kind, state, generation,
  steps, message, error, requested_by AS "requestedBy", created_at AS "createdAt", finished_at AS "finishedAt",
  awaits_acknowledgement AS "awaitsAcknowledgement", machine_id::text AS "machineId",
  CASE WHEN finished_at IS NULL THEN work_is_queued(cluster_id) ELSE false END AS "isQueued"`;

const UNFINISHED = { in: ['Pending', 'Running'] };
const NEWEST_FIRST: Prisma.OperationOrderByWithRelationInput[] = [{ createdAt: 'desc' }, { id: 'desc' }];

@Injectable()
export class OperationRepository {
  async list(
    tx: TenantTx,
    filter: OperationFilter,
    { size, after }: PageRequest,
  ): Promise<Page<OperationRow>> {
    const { cluster, state, clusterId, kinds } = filter;
    const [last] = after ?? [];
    const conditions = [
      cluster !== undefined && Prisma.sql`cluster_name = ${cluster}`,
      clusterId !== undefined && Prisma.sql`cluster_id = ${clusterId}::uuid`,
      kinds !== undefined && Prisma.sql`kind = ANY(${[...kinds]}::text[])`,
      state !== undefined && Prisma.sql`state = ${state}`,
      last !== undefined &&
        Prisma.sql`(created_at, id) < (SELECT created_at, id FROM operations WHERE id = ${last}::uuid)`,
    ].filter((condition) => condition !== false);
    const rows = await clientOf(tx).$queryRaw<OperationRow[]>`
      SELECT ${COLUMNS} FROM operations o WHERE ${Prisma.join([Prisma.sql`true`, ...conditions], ' AND ')}
      ORDER BY o.created_at DESC, o.id DESC LIMIT ${size + 1}`;
    return cutPage(rows, size, (row) => [row.id]);
  }

  async find(tx: TenantTx, id: string): Promise<OperationRow | undefined> {
    const [row] = await clientOf(tx).$queryRaw<
      OperationRow[]
    >`SELECT ${COLUMNS} FROM operations WHERE id = ${id}::uuid`;
    return row;
  }

  /** Creates an operation in the Pending state. */
  async create(tx: TenantTx, operation: NewOperation, now: Date): Promise<OperationRow> {
    const row = await clientOf(tx).operation.create({
      data: { ...operation, id: newId(), tenantId: tx.tenantId, createdAt: now, updatedAt: now },
    });
    return row as unknown as OperationRow;
  }

  /** Returns false if the operation had that value already. */
  async setAwaitsAcknowledgement(tx: TenantTx, id: string, awaitsAcknowledgement: boolean): Promise<boolean> {
    const { count } = await clientOf(tx).operation.updateMany({
      where: { id, awaitsAcknowledgement: !awaitsAcknowledgement },
      data: { awaitsAcknowledgement },
    });
    return count > 0;
  }

  async waiveBackup(tx: TenantTx, id: string): Promise<void> {
    await clientOf(tx).operation.updateMany({ where: { id }, data: { waivesBackup: true } });
  }

  async isBackupWaived(tx: TenantTx, clusterId: string): Promise<boolean> {
    return (await newest(tx, { clusterId, waivesBackup: true, state: UNFINISHED })) !== undefined;
  }

  /** The newest operation that applied the template, excluding remediations. */
  findNewest(tx: TenantTx, clusterId: string): Promise<OperationRow | undefined> {
    return newest(tx, { clusterId, kind: { in: [...TEMPLATE_KINDS] } });
  }

  findUnfinished(tx: TenantTx, clusterId: string, kind: OperationKind): Promise<OperationRow | undefined> {
    return newest(tx, { clusterId, kind, state: UNFINISHED });
  }

  async listUnfinished(tx: TenantTx, clusterId: string, kind: OperationKind): Promise<OperationRow[]> {
    const where = { clusterId, kind, state: UNFINISHED };
    return (await clientOf(tx).operation.findMany({
      where,
      orderBy: NEWEST_FIRST,
    })) as unknown as OperationRow[];
  }

  /** Marks pending and running operations of those kinds, or with those IDs, as Superseded, and returns their IDs. */
  async supersede(
    tx: TenantTx,
    clusterId: string,
    which: OperationChoice,
    message: string,
    now: Date,
  ): Promise<readonly string[]> {
    const rows = await clientOf(tx).operation.updateManyAndReturn({
      where: {
        clusterId,
        state: UNFINISHED,
        ...('ids' in which ? { id: { in: [...which.ids] } } : { kind: { in: [...which.kinds] } }),
      },
      data: { state: 'Superseded', message, finishedAt: now, updatedAt: now, version: { increment: 1 } },
      select: { id: true },
    });
    return rows.map((row) => row.id);
  }
}

async function newest(tx: TenantTx, where: Prisma.OperationWhereInput): Promise<OperationRow | undefined> {
  const row = await clientOf(tx).operation.findFirst({ where, orderBy: NEWEST_FIRST });
  return (row as unknown as OperationRow | null) ?? undefined;
}
