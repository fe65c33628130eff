import type { Prisma } from '../../../generated/prisma/client';
import { FencedWrites, type SystemTx } from '../../../reconcile/runtime/fenced-writes';
import { FencedOut, type Lease } from '../../../reconcile/runtime/lease';
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';

const clients = new WeakMap<SystemTx, Prisma.TransactionClient>();

/** Returns the Prisma client of a reconciler's transaction. Only the reconcilers' repositories may use it. */
export function systemClientOf(tx: SystemTx): Prisma.TransactionClient {
  const client = clients.get(tx);
  if (client === undefined) {
    throw new Error('this SystemTx was not created by FencedWrites');
  }
  return client;
}

export class PrismaFencedWrites extends FencedWrites {
  constructor(private readonly prisma: SystemPrisma) {
    super();
  }

  run<T>(lease: Lease, work: (tx: SystemTx) => Promise<T>): Promise<T> {
    return this.prisma.$transaction(async (client) => {
      // A KEY SHARE lock on the lease allows renewals and wake-ups, but blocks a takeover's FOR UPDATE. So no other
      // worker gets the lease until this transaction ends, and after a takeover this check fails.
      const held = await client.$queryRaw<unknown[]>`
        SELECT 1 FROM reconcile_keys
        WHERE key = ${lease.key} AND owner = ${lease.owner} AND fence = ${lease.fence}
        FOR KEY SHARE`;
      if (held.length === 0) {
        throw new FencedOut(lease);
      }
      const tx = { lease } as SystemTx;
      clients.set(tx, client);
      return work(tx);
    });
  }
}
