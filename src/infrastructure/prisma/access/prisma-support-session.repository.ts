import type { SupportSession } from '../../../generated/prisma/client';
import {
  SupportSessionRepository,
  type ConsentRow,
  type Elevation,
  type NewSupportSession,
  type SupportSessionRow,
} from '../../../modules/support/support-session.repository';
import type { TenantTx } from '../../../modules/tenancy/tenant-unit-of-work';
import { cutPage, type Page, type PageRequest } from '../../../platform/http/paging';
import { newId } from '../../../platform/ids';
import { clientOf } from '../prisma-tenant-unit-of-work';

const rowOf = (row: SupportSession): SupportSessionRow => row as unknown as SupportSessionRow;

export class PrismaSupportSessionRepository extends SupportSessionRepository {
  async list(tx: TenantTx, { size, after }: PageRequest): Promise<Page<SupportSessionRow>> {
    const rows = await clientOf(tx).supportSession.findMany({
      orderBy: [{ openedAt: 'desc' }, { id: 'desc' }],
      take: size + 1,
      ...(after?.[0] === undefined ? {} : { cursor: { id: after[0] }, skip: 1 }),
    });
    return cutPage(rows.map(rowOf), size, (row) => [row.id]);
  }

  async find(tx: TenantTx, id: string): Promise<SupportSessionRow | undefined> {
    const row = await clientOf(tx).supportSession.findUnique({ where: { id } });
    return row === null ? undefined : rowOf(row);
  }

  async open(tx: TenantTx, session: NewSupportSession): Promise<SupportSessionRow> {
    const clusters = session.clusters.map(({ id, name }) => ({ id, name }));
    const data = { ...session, clusters, id: newId(), tenantId: tx.tenantId };
    return rowOf(await clientOf(tx).supportSession.create({ data }));
  }

  async elevate(tx: TenantTx, id: string, elevation: Elevation): Promise<SupportSessionRow> {
    const data = { elevation: { ...elevation, clusters: [...elevation.clusters] } };
    return rowOf(await clientOf(tx).supportSession.update({ where: { id }, data }));
  }

  async end(
    tx: TenantTx,
    { by, at }: { readonly by: string; readonly at: Date },
    id?: string,
  ): Promise<readonly SupportSessionRow[]> {
    const rows = await clientOf(tx).supportSession.updateManyAndReturn({
      where: { ...(id === undefined ? {} : { id }), endedAt: null, expiresAt: { gt: at } },
      data: { endedAt: at, endedBy: by },
    });
    return rows.map(rowOf);
  }

  async consent(tx: TenantTx): Promise<ConsentRow | undefined> {
    return (await clientOf(tx).supportConsent.findUnique({ where: { tenantId: tx.tenantId } })) ?? undefined;
  }

  async holdConsent(tx: TenantTx): Promise<ConsentRow | undefined> {
    await clientOf(tx).$queryRaw`
      SELECT tenant_id FROM support_consents WHERE tenant_id = ${tx.tenantId}::uuid FOR SHARE`;
    return this.consent(tx);
  }

  async writeConsent(tx: TenantTx, consent: ConsentRow | undefined): Promise<void> {
    const { supportConsent } = clientOf(tx);
    const { tenantId } = tx;
    await (consent === undefined
      ? supportConsent.deleteMany({ where: { tenantId } })
      : supportConsent.upsert({ where: { tenantId }, create: { tenantId, ...consent }, update: consent }));
  }
}
