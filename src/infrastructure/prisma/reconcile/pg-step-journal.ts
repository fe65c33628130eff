import type { Step } from '../../../domain/planner/model/plan';
import { DomainError } from '../../../domain/shared/errors';
import { newId } from '../../../platform/ids';
import type { DatabaseCheck } from '../../../reconcile/backup/database-check';
import { FencedOut, type Lease } from '../../../reconcile/runtime/lease';
import { StepJournal } from '../../../reconcile/runtime/step-journal';
import type { ReconcilePool } from './reconcile-pool';

/**
 * Checks the lease and records a step in the journal, in one statement (see reconcile-fenced-writes.ts for KEY SHARE).
 * set_config makes the commit durable before the step runs. It records nothing, and so the step does not run, while the
 * installation is frozen or the database may have gone back in time.
 */
const BEGIN = `
  WITH durable AS MATERIALIZED (SELECT set_config('synchronous_commit', 'on', true) AS is),
  held AS MATERIALIZED (
    SELECT key FROM reconcile_keys WHERE key = $1 AND owner = $2 AND fence = $3 FOR KEY SHARE
  ),
  checked AS MATERIALIZED (SELECT incarnation IS NULL AS is FROM unchecked_database),
  begun AS (
    INSERT INTO step_journal (id, tenant_id, cluster_id, type, target, because, disruptive, fence, owner, deadline_at)
    SELECT $4, $5, $6, $7, $8, $9, $10, $3, $2, now() + $11 * interval '1 millisecond'
    FROM held, durable, checked WHERE durable.is = 'on' AND checked.is AND NOT EXISTS (SELECT FROM platform_freezes)
    RETURNING id
  )
  SELECT EXISTS (SELECT FROM held) AS held, checked.is AS checked, EXISTS (SELECT FROM begun) AS begun FROM checked`;

const FINISH = `
  UPDATE step_journal SET finished_at = now(), outcome = $2, error = $3
  WHERE id = $1 AND finished_at IS NULL`;

const ABANDON = `
  UPDATE step_journal SET finished_at = now(), outcome = 'abandoned'
  WHERE cluster_id = $1 AND fence < $2 AND finished_at IS NULL`;

const PRUNE = `
  DELETE FROM step_journal WHERE cluster_id = $1 AND finished_at IS NOT NULL AND started_at < (
    SELECT started_at FROM step_journal WHERE cluster_id = $1 ORDER BY started_at DESC OFFSET $2 LIMIT 1
  )`;

export class PgStepJournal extends StepJournal {
  constructor(
    private readonly pool: ReconcilePool,
    private readonly check?: Pick<DatabaseCheck, 'settled' | 'standing'>,
  ) {
    super();
  }

  async begin(lease: Lease, step: Step): Promise<string> {
    await this.check?.settled();
    const id = newId();
    const about = [step.type, step.target, step.because, step.disruptive];
    const values = [
      lease.key,
      lease.owner,
      lease.fence,
      id,
      lease.tenantId,
      lease.id,
      ...about,
      step.deadlineMs,
    ];
    const begin = { name: 'journal-begin', text: BEGIN, values };
    const { rows } = await this.pool.query<{ held: boolean; checked: boolean; begun: boolean }>(begin);
    if (rows[0]?.held !== true) {
      throw new FencedOut(lease);
    }
    if (!rows[0].checked) {
      // The step was planned from unchecked records. After the check, the reconcile starts over.
      const kind = (await this.check?.standing())?.awaitsCheck === false ? 'stale' : 'unavailable';
      throw new DomainError(
        kind,
        'DATABASE_UNCHECKED',
        'the database has not been compared with its journal yet',
      );
    }
    if (!rows[0].begun) {
      // The step was planned before the installation was frozen. The next reconcile will see the freeze.
      throw new DomainError('stale', 'PLATFORM_FROZEN', 'an operator has frozen changes');
    }
    return id;
  }

  async finish(entryId: string, outcome: 'done' | 'failed', error?: string): Promise<void> {
    await this.pool.query({
      name: 'journal-finish',
      text: FINISH,
      values: [entryId, outcome, error ?? null],
    });
  }

  async abandonOlder(lease: Lease): Promise<void> {
    await this.pool.query({ name: 'journal-abandon', text: ABANDON, values: [lease.id, lease.fence] });
  }

  async prune(lease: Lease, keep: number): Promise<void> {
    await this.pool.query({ name: 'journal-prune', text: PRUNE, values: [lease.id, keep - 1] });
  }
}
