import type { DatabaseStanding } from '../../../domain/backups/database-loss';
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { readDatabaseStanding } from '../../../database/statements/read-database-standing';
import {
  JournalChecks,
  type DatabasePosition,
  type FoundLoss,
  type Revocations,
} from '../../../reconcile/ports/journal-checks';
import { LOCK } from './export-platform-records';
import { repeatRevocations } from './repeat-revocations';
import { LOSS_STEP, startEpoch, type Execute } from './start-epoch';

/** The hold updates every cluster and machine. */
const HOLD_LIMIT_MS = 120_000;
/** No database has this incarnation, so everything waits for a check that succeeds. */
const BEHIND = 'behind';

export class PgJournalChecks extends JournalChecks {
  constructor(private readonly prisma: SystemPrisma) {
    super();
  }

  standing(): Promise<DatabaseStanding> {
    return readDatabaseStanding(this.prisma);
  }

  async position(): Promise<DatabasePosition> {
    const { timeline, lastNumber } = await this.prisma.journalState.findFirstOrThrow();
    const platform = await this.prisma.tenant.findFirst({ where: { kind: 'platform' } });
    const installation = platform === null ? undefined : { id: platform.id, at: platform.createdAt };
    return { timeline, number: Number(lastNumber), installation };
  }

  /** One snapshot, because a worker that confirms a record also empties the outbox. */
  async hasChanges(number: number, transactions: readonly string[]): Promise<boolean> {
    const [{ has }] = await this.prisma.$queryRaw<[{ has: boolean }]>`
      SELECT last_number >= ${number} OR NOT EXISTS (
        SELECT unnest(${[...transactions]}::text[])::timestamptz EXCEPT SELECT changed_at FROM journal_outbox
      ) AS has FROM journal_state`;
    return has;
  }

  async pass(incarnation: string | undefined, newest: number): Promise<void> {
    await this.prisma.$executeRaw`
      SELECT setval('journal_number_seq', ${newest}) FROM journal_number_seq WHERE last_value < ${newest}`;
    await this.prisma.journalCheck.updateMany({
      data: { incarnation: incarnation ?? null, failingSince: null },
    });
  }

  async postpone(incarnation: string): Promise<void> {
    await this.prisma.$executeRaw`
      UPDATE journal_check SET incarnation = ${incarnation}, failing_since = coalesce(failing_since, now())
      WHERE incarnation IS DISTINCT FROM ${BEHIND}`;
  }

  revoke(revocations: Revocations): Promise<void> {
    return this.prisma.$transaction(
      async (client) => {
        // The lock keeps two workers from a deadlock.
        await client.$executeRawUnsafe(LOCK);
        await repeatRevocations(
          (statement, values) => client.$executeRawUnsafe(statement, ...values),
          revocations,
        );
      },
      { timeout: HOLD_LIMIT_MS },
    );
  }

  async close(timeline: string): Promise<void> {
    await this.prisma.$executeRaw`
      UPDATE journal_check SET incarnation = ${BEHIND} FROM journal_state WHERE timeline = ${timeline}::uuid`;
  }

  /** Ends the refusal of changes. The clusters stay on hold. */
  async acceptLoss(): Promise<void> {
    await this.prisma.$executeRaw`UPDATE journal_check SET loss = NULL`;
  }

  hold({ incarnation, timeline, loss, revocations }: FoundLoss): Promise<boolean> {
    return this.prisma.$transaction(
      async (client) => {
        await client.$executeRawUnsafe(LOCK);
        if ((await client.journalState.count({ where: { timeline } })) === 0) {
          return false;
        }
        const execute: Execute = (statement, values) => client.$executeRawUnsafe(statement, ...values);
        const [{ published }] = await client.$queryRaw<[{ published: string }]>`
          SELECT last_value::text AS published FROM outbox_published_seq`;
        await repeatRevocations(execute, revocations);
        await startEpoch(execute, {
          step: LOSS_STEP,
          until: loss.since.toISOString(),
          isIncomplete: true,
          published,
        });
        await client.$executeRaw`
          UPDATE journal_check
          SET incarnation = ${incarnation}, failing_since = NULL, loss = ${JSON.stringify(loss)}::text::jsonb`;
        return true;
      },
      { timeout: HOLD_LIMIT_MS },
    );
  }
}
