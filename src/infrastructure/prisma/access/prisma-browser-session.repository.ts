import {
  BrowserSessionRepository,
  type NewBrowserSession,
} from '../../../modules/browser-sessions/browser-session.repository';
import type { TenantTx } from '../../../modules/tenancy/tenant-unit-of-work';
import { acrossTenant, clientOf } from '../prisma-tenant-unit-of-work';

export class PrismaBrowserSessionRepository extends BrowserSessionRepository {
  /** A browser session belongs to a token, not a cluster, so a token limited to some clusters can create one too. */
  create(tx: TenantTx, session: NewBrowserSession): Promise<void> {
    return acrossTenant(tx, async () => {
      const sessions = clientOf(tx).browserSession;
      await sessions.deleteMany({ where: { expiresAt: { lt: session.seenAt } } });
      await sessions.create({ data: { ...session, tenantId: tx.tenantId }, select: { id: true } });
    });
  }

  async followLink(tx: TenantTx, hash: Uint8Array<ArrayBuffer>, at: Date): Promise<boolean> {
    const where = { hash, openedAt: null, expiresAt: { gt: at } };
    return (await clientOf(tx).browserSession.deleteMany({ where })).count === 1;
  }

  async end(tx: TenantTx, id: string): Promise<void> {
    await clientOf(tx).browserSession.deleteMany({ where: { id } });
  }
}
