import type { Prisma } from '../../../generated/prisma/client';
import { FencedWrites, type SystemTx } from '../../../reconcile/runtime/fenced-writes';
import { FencedOut, type Lease } from '../../../reconcile/runtime/lease';
import type { SystemPrisma } from '../prisma-clients';

const clients = new WeakMap<SystemTx, Prisma.TransactionClient>();

/** The Prisma client behind a SystemTx; for the adapters of reconcilers only. */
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
      // KEY SHARE allows heartbeats and hints, but blocks a takeover's FOR UPDATE. So no new fence is issued until this
      // transaction ends, and after a takeover the check fails.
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
