import { Injectable } from '@nestjs/common';
import { recordEvent, type EventWithTopic } from '../../database/statements/write-cluster-state';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { cutPage, type Page, type PageRequest } from '../../platform/http/paging';
import type { TenantTx } from '../../database/tenant-unit-of-work';

export interface EventRow {
  readonly id: string;
  readonly clusterName: string | null;
  readonly type: string;
  readonly reason: string;
  readonly message: string;
  readonly count: number;
  readonly firstAt: Date;
  readonly lastAt: Date;
}

type Stored = Omit<EventRow, 'clusterName'> & { readonly clusterId: string | null };

@Injectable()
export class EventRepository {
  async list(
    tx: TenantTx,
    { cluster }: { readonly cluster?: string | undefined },
    { size, after }: PageRequest,
  ): Promise<Page<EventRow>> {
    const ids = cluster === undefined ? undefined : await this.idsOf(tx, cluster);
    const rows = await clientOf(tx).event.findMany({
      where: ids === undefined ? {} : { clusterId: { in: ids } },
      orderBy: [{ lastAt: 'desc' }, { id: 'desc' }],
      take: size + 1,
      ...(after?.[0] === undefined ? {} : { cursor: { id: after[0] }, skip: 1 }),
    });
    return cutPage(await this.named(tx, rows), size, (row) => [row.id]);
  }

  /** Adds an event to a cluster's timeline. Repeated events share one row with a count. */
  record(tx: TenantTx, id: string, event: EventWithTopic | Omit<EventWithTopic, 'type'>): Promise<void> {
    return recordEvent(clientOf(tx), { tenantId: tx.tenantId, id }, { type: 'Normal', ...event });
  }

  /** Whether the cluster has had an event with this reason and topic. */
  async hasOccurred(
    tx: TenantTx,
    clusterId: string,
    { reason, topic }: Required<Pick<EventWithTopic, 'reason' | 'topic'>>,
    since: Date,
  ): Promise<boolean> {
    const where = { tenantId: tx.tenantId, clusterId, reason, topic, lastAt: { gte: since } };
    return (await clientOf(tx).event.count({ where })) > 0;
  }

  async findById(tx: TenantTx, id: string): Promise<EventRow | undefined> {
    const row = await clientOf(tx).event.findUnique({ where: { id } });
    return row === null ? undefined : (await this.named(tx, [row]))[0];
  }

  /** Resolves a cluster name to IDs. Deleted clusters are found through their operations, so their events stay listable. */
  private async idsOf(tx: TenantTx, name: string): Promise<string[]> {
    const rows = await clientOf(tx).operation.findMany({
      where: { clusterName: name, clusterId: { not: null } },
      distinct: ['clusterId'],
      select: { clusterId: true },
    });
    return rows.flatMap((row) => row.clusterId ?? []);
  }

  private async named(tx: TenantTx, rows: readonly Stored[]): Promise<EventRow[]> {
    const ids = [...new Set(rows.flatMap((row) => row.clusterId ?? []))];
    const operations = await clientOf(tx).operation.findMany({
      where: { clusterId: { in: ids } },
      distinct: ['clusterId'],
      select: { clusterId: true, clusterName: true },
    });
    const names = new Map(operations.map((row) => [row.clusterId, row.clusterName]));
    return rows.map((row) => ({
      ...row,
      clusterName: row.clusterId === null ? null : (names.get(row.clusterId) ?? null),
    }));
  }
}
