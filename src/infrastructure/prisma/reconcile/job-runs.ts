/** Stores when this worker's jobs last ran and failed. It writes in batches, because most runs find nothing to do. */
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { redactText } from '../../../domain/machine-config/secrets/redact-text';
import { reasonOf } from '../../../reconcile/runtime/reason-of';

interface Runs {
  readonly ranAt: Date;
  readonly failedAt?: Date;
  readonly error?: string;
}

export class JobRuns {
  private readonly unwritten = new Map<string, Runs>();

  constructor(private readonly prisma: SystemPrisma) {}

  succeeded(name: string): void {
    this.unwritten.set(name, { ...this.unwritten.get(name), ranAt: new Date() });
  }

  failed(name: string, error: unknown): void {
    const now = new Date();
    this.unwritten.set(name, { ranAt: now, failedAt: now, error: redactText(reasonOf(error)) });
  }

  /** What a failed write held is kept for the next one. */
  async write(): Promise<void> {
    // The order of names keeps two workers from a deadlock.
    const batch = [...this.unwritten].sort(([a], [b]) => (a < b ? -1 : 1));
    if (batch.length === 0) {
      return;
    }
    const rows = JSON.stringify(batch.map(([name, runs]) => ({ name, ...runs })));
    await this.prisma.$executeRaw`
      INSERT INTO job_runs AS j (name, ran_at, failed_at, error)
      SELECT * FROM json_to_recordset(${rows}::json) AS r (name text, "ranAt" timestamptz, "failedAt" timestamptz, error text)
      ON CONFLICT (name) DO UPDATE SET ran_at = excluded.ran_at,
        failed_at = coalesce(excluded.failed_at, j.failed_at), error = coalesce(excluded.error, j.error)`;
    for (const [name, runs] of batch) {
      if (this.unwritten.get(name) === runs) {
        this.unwritten.delete(name);
      }
    }
  }
}
