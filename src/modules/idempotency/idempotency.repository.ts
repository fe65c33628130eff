import { Injectable } from '@nestjs/common';
import { Prisma } from '../../generated/prisma/client';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../database/tenant-unit-of-work';

/** Identifies an idempotent request. The key is kept for 24 hours from its first use. */
interface IdempotencyScope {
  /** The caller's token ID. */
  readonly principal: string;
  /** The request's method and path. */
  readonly route: string;
  readonly key: string;
}

/** One attempt's hold on a key. After a minute without a commit, a retry may take the key over. */
export interface HeldKey extends IdempotencyScope {
  readonly createdAt: Date;
}

export type IdempotencyClaim =
  | { readonly kind: 'first' }
  | { readonly kind: 'running' }
  | { readonly kind: 'mismatch' }
  /** The request committed, but its response was never stored. */
  | { readonly kind: 'lost' }
  | { readonly kind: 'done'; readonly status: number; readonly response: unknown };

const KEPT_MS = 24 * 3_600_000;
/** An idempotency key with no response after this long was claimed by a crashed process. */
const ABANDONED_MS = 60_000;
/** Stands in for the response between a request's commit and its end. */
const COMMITTED = { committed: true };
const UNCOMMITTED = { response: { equals: Prisma.DbNull } };

@Injectable()
export class IdempotencyRepository {
  async claim(tx: TenantTx, held: HeldKey, requestHash: Uint8Array<ArrayBuffer>): Promise<IdempotencyClaim> {
    const client = clientOf(tx);
    const { createdAt: now, ...scope } = held;
    const before = (ms: number): Date => new Date(now.getTime() - ms);
    await client.idempotencyKey.deleteMany({
      where: {
        OR: [
          { createdAt: { lt: before(KEPT_MS) } },
          { ...scope, ...UNCOMMITTED, createdAt: { lt: before(ABANDONED_MS) } },
        ],
      },
    });
    const row = { tenantId: tx.tenantId, ...held, requestHash };
    const { count } = await client.idempotencyKey.createMany({ data: [row], skipDuplicates: true });
    if (count === 1) {
      return { kind: 'first' };
    }
    const found = await client.idempotencyKey.findFirst({ where: { ...scope } });
    if (found === null) {
      return { kind: 'running' };
    }
    if (!Buffer.from(found.requestHash).equals(requestHash)) {
      return { kind: 'mismatch' };
    }
    return found.status === null
      ? { kind: found.createdAt < before(ABANDONED_MS) ? 'lost' : 'running' }
      : { kind: 'done', status: found.status, response: found.response };
  }

  /** Call it in the request's own transaction. Returns false if a retry has taken the key over. */
  async markCommitted(tx: TenantTx, held: HeldKey): Promise<boolean> {
    const { count } = await clientOf(tx).idempotencyKey.updateMany({
      where: { ...held },
      data: { response: COMMITTED },
    });
    return count === 1;
  }

  async complete(tx: TenantTx, held: HeldKey, status: number, response: unknown): Promise<void> {
    await clientOf(tx).idempotencyKey.updateMany({
      where: { ...held },
      data: { status, response: response as object },
    });
  }

  /** Frees the key after a failed request. */
  async release(
    tx: TenantTx,
    held: HeldKey,
    { evenIfCommitted }: { readonly evenIfCommitted: boolean },
  ): Promise<void> {
    await clientOf(tx).idempotencyKey.deleteMany({
      where: { ...held, status: null, ...(!evenIfCommitted && UNCOMMITTED) },
    });
  }
}
