import { Injectable } from '@nestjs/common';
import type { Opener } from '../../domain/access/principal';
import { acrossTenant, clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../database/tenant-unit-of-work';

export interface NewBrowserSession extends Opener {
  readonly id: string;
  readonly hash: Uint8Array<ArrayBuffer>;
  /** When the session was opened; null while its sign-in link is unused. */
  readonly openedAt: Date | null;
  readonly seenAt: Date;
  readonly expiresAt: Date;
}

@Injectable()
export class BrowserSessionRepository {
  /**
   * Stores a session, and deletes the tenant's expired ones. A browser session belongs to a token, not a cluster, so
   * a token limited to some clusters can create one too.
   */
  create(tx: TenantTx, session: NewBrowserSession): Promise<void> {
    return acrossTenant(tx, async () => {
      const sessions = clientOf(tx).browserSession;
      await sessions.deleteMany({ where: { expiresAt: { lt: session.seenAt } } });
      await sessions.create({ data: { ...session, tenantId: tx.tenantId }, select: { id: true } });
    });
  }

  /** Consumes a sign-in link. Returns false if it is used or expired. */
  async followLink(tx: TenantTx, hash: Uint8Array<ArrayBuffer>, at: Date): Promise<boolean> {
    const where = { hash, openedAt: null, expiresAt: { gt: at } };
    return (await clientOf(tx).browserSession.deleteMany({ where })).count === 1;
  }

  async end(tx: TenantTx, id: string): Promise<void> {
    await clientOf(tx).browserSession.deleteMany({ where: { id } });
  }
}
