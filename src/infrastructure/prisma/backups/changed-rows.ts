/** Lets a periodic statement skip the rows that nobody has written since its last run. */
import { Prisma } from '../../../generated/prisma/client';

/** A full run also covers a clock that was set back, and a database whose transaction IDs have changed. */
const FULL_RUN_MS = 5 * 60_000;

export class ChangedRows {
  /** The oldest transaction that the last run may not have seen. */
  private horizon: string | undefined;
  private fullRunAt = -Infinity;

  /** `work` gets a function that makes the condition for a table's alias. */
  async run(
    prisma: Prisma.TransactionClient,
    now: Date,
    work: (hasChanged: (alias: string) => Prisma.Sql) => Promise<unknown>,
  ): Promise<void> {
    const [{ horizon }] = await prisma.$queryRaw<[{ horizon: string }]>`
      SELECT pg_snapshot_xmin(pg_current_snapshot())::xid::text AS horizon`;
    const since = Math.abs(now.getTime() - this.fullRunAt) < FULL_RUN_MS ? this.horizon : undefined;
    await work((alias) =>
      since === undefined
        ? Prisma.sql`true`
        : Prisma.sql`age(${Prisma.raw(alias)}.xmin) <= age(${since}::text::xid)`,
    );
    this.horizon = horizon;
    this.fullRunAt = since === undefined ? now.getTime() : this.fullRunAt;
  }
}
