import {
  MAINTENANCE_KINDS,
  OperationRepository,
  type NewOperation,
  type OperationFilter,
  type OperationKind,
  type OperationRow,
} from '../../../modules/operations/operation.repository';
import type { TenantTx } from '../../../modules/tenancy/tenant-unit-of-work';
import type { Prisma } from '../../../generated/prisma/client';
import { cutPage, type Page, type PageRequest } from '../../../platform/http/paging';
import { newId } from '../../../platform/ids';
import { clientOf } from '../prisma-tenant-unit-of-work';

const UNFINISHED = { in: ['Pending', 'Running'] };
const NEWEST_FIRST: Prisma.OperationOrderByWithRelationInput[] = [{ createdAt: 'desc' }, { id: 'desc' }];

export class PrismaOperationRepository extends OperationRepository {
  async list(
    tx: TenantTx,
    filter: OperationFilter,
    { size, after }: PageRequest,
  ): Promise<Page<OperationRow>> {
    const { cluster, state, clusterId, kinds } = filter;
    const rows = await clientOf(tx).operation.findMany({
      where: {
        ...(cluster === undefined ? {} : { clusterName: cluster }),
        ...(clusterId === undefined ? {} : { clusterId }),
        ...(kinds === undefined ? {} : { kind: { in: [...kinds] } }),
        ...(state === undefined ? {} : { state }),
      },
      orderBy: NEWEST_FIRST,
      take: size + 1,
      ...(after?.[0] === undefined ? {} : { cursor: { id: after[0] }, skip: 1 }),
    });
    return cutPage(rows as unknown as OperationRow[], size, (row) => [row.id]);
  }

  async find(tx: TenantTx, id: string): Promise<OperationRow | undefined> {
    return (
      ((await clientOf(tx).operation.findUnique({ where: { id } })) as unknown as OperationRow | null) ??
      undefined
    );
  }

  async create(tx: TenantTx, operation: NewOperation, now: Date): Promise<OperationRow> {
    const row = await clientOf(tx).operation.create({
      data: { ...operation, id: newId(), tenantId: tx.tenantId, createdAt: now, updatedAt: now },
    });
    return row as unknown as OperationRow;
  }

  findNewest(tx: TenantTx, clusterId: string): Promise<OperationRow | undefined> {
    return newest(tx, { clusterId, kind: { notIn: [...MAINTENANCE_KINDS, 'restore', 'rotate-ca'] } });
  }

  findUnfinished(tx: TenantTx, clusterId: string, kind: OperationKind): Promise<OperationRow | undefined> {
    return newest(tx, { clusterId, kind, state: UNFINISHED });
  }

  async supersede(
    tx: TenantTx,
    clusterId: string,
    kinds: readonly OperationKind[],
    message: string,
    now: Date,
  ): Promise<readonly string[]> {
    const rows = await clientOf(tx).operation.updateManyAndReturn({
      where: { clusterId, kind: { in: [...kinds] }, state: UNFINISHED },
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
