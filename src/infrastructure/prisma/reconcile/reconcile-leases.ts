import type { QueryConfig, QueryResultRow } from 'pg';
import { OTHER_WORKER_IS_ACTIVE } from '../../../database/other-releases';
import type { IdleKeys } from '../../../reconcile/runtime/idle-watch';
import { FencedOut, type Lease } from '../../../reconcile/runtime/lease';
import { LeaseRepository, type Acquisition, type Release } from '../../../reconcile/runtime/lease.repository';
import { ReconcileBatch } from './reconcile-batch';
import type { ReconcilePool } from './reconcile-pool';
import { dueKeys } from './reconcile-sweep';

/** The allowed skew between process timers and the database clock. */
const EARLY_MS = 50;

const ms = (parameter: string): string => `${parameter} * interval '1 millisecond'`;

/**
 * Acquires reconcile leases. SKIP LOCKED skips rows that a live worker is writing, and FOR UPDATE keeps a takeover from
 * overtaking a fenced write (reconcile-fenced-writes.ts). `due_at = started_at` means that no reconcile was requested
 * since; a request always raises `due_at`. No lease is granted while a worker of another release is active.
 */
const ACQUIRE = `
  WITH wanted AS (
    SELECT * FROM unnest($1::text[], $2::text[], $3::float8[]) AS wanted (key, owner, lease_ms)
  ),
  free AS (
    SELECT key, owner, extract(epoch FROM due_at - finished_at)::float8 * 1000 AS waited_ms,
           extract(epoch FROM now() - least(queued_since, due_at))::float8 * 1000 AS queued_ms
    FROM reconcile_keys
    WHERE key = ANY($1) AND due_at <= now() + interval '${EARLY_MS} milliseconds'
      AND (owner IS NULL OR lease_expires_at < now()) AND NOT ${OTHER_WORKER_IS_ACTIVE}
    FOR UPDATE SKIP LOCKED
  )
  UPDATE reconcile_keys k
  SET owner = wanted.owner, fence = k.fence + 1, lease_expires_at = now() + ${ms('wanted.lease_ms')},
      due_at = now(), started_at = now(), finished_at = NULL, check_at = NULL
  FROM free JOIN wanted USING (key) WHERE k.key = free.key
  RETURNING k.key, k.fence, k.tenant_id, k.failures, free.owner IS NOT NULL AS taken_over,
            coalesce(free.waited_ms, 0) AS waited_ms, free.queued_ms,
            extract(epoch FROM now() - k.unobserved_since)::float8 * 1000 AS unobserved_ms`;

const WHY_NOT = `
  SELECT owner IS NOT NULL AND lease_expires_at >= now() AS busy,
         extract(epoch FROM due_at - now())::float8 * 1000 AS due_in_ms
  FROM reconcile_keys WHERE key = $1`;

const EXTEND = `
  UPDATE reconcile_keys SET lease_expires_at = now() + ${ms('$4')}
  WHERE key = $1 AND owner = $2 AND fence = $3`;

/** Releases reconcile leases. Rows are locked in key order, as in the outbox relay, to avoid deadlocks. */
const RELEASE = `
  WITH given AS (
    SELECT * FROM unnest($1::text[], $2::text[], $3::bigint[], $4::float8[], $5::int[], $6::text[], $7::boolean[],
                         $8::text[], $9::boolean[], $10::boolean[], $11::float8[])
      AS given (key, owner, fence, due_in_ms, failures, last_error, is_unobserved, urgency, is_queued, is_settled,
                check_in_ms)
  ),
  held AS (
    SELECT k.key FROM reconcile_keys k JOIN given ON k.key = given.key AND k.owner = given.owner AND k.fence = given.fence
    ORDER BY k.key FOR NO KEY UPDATE OF k
  )
  UPDATE reconcile_keys k
  SET owner = NULL, lease_expires_at = NULL, finished_at = now(), failures = given.failures,
      last_error = given.last_error,
      unobserved_since = CASE WHEN given.is_unobserved THEN least(k.unobserved_since, k.started_at) END,
      -- A change during the reconcile is checked at once, as the outbox relay has it.
      urgency = CASE WHEN k.due_at > k.started_at AND given.urgency = 'bulk-with-checks' THEN 'urgent'
                     ELSE coalesce(given.urgency, k.urgency) END,
      bulk_since = CASE WHEN given.urgency <> 'urgent' THEN least(k.bulk_since, k.started_at)
                        WHEN NOT given.is_settled THEN k.bulk_since END,
      queued_since = CASE WHEN given.is_queued THEN least(k.queued_since, k.started_at) END,
      check_at = CASE WHEN k.due_at <= k.started_at THEN now() + ${ms('given.check_in_ms')} END,
      due_at = CASE WHEN k.due_at > k.started_at THEN k.due_at ELSE now() + ${ms('given.due_in_ms')} END
  FROM held JOIN given USING (key) WHERE k.key = held.key
  RETURNING k.key, extract(epoch FROM k.due_at - now())::float8 * 1000 AS due_in_ms`;

const FORGET = 'DELETE FROM reconcile_keys WHERE key = $1 AND owner = $2 AND fence = $3';

/**
 * Revokes all reconcile leases. FOR UPDATE waits for a fenced write in progress. The owner stays in the row, so that
 * the next worker sees a takeover and closes the unfinished steps in the journal.
 */
const REVOKE_ALL = `
  WITH held AS (SELECT key FROM reconcile_keys WHERE owner = $1 ORDER BY key FOR UPDATE)
  UPDATE reconcile_keys k SET fence = k.fence + 1, lease_expires_at = '-infinity'
  FROM held WHERE k.key = held.key`;

/**
 * A queued key stays due and keeps its place, so only its check is postponed. A hint that was written since the statement
 * began is later than `now()`, and must not be postponed.
 */
const POSTPONE = `
  WITH given AS (SELECT * FROM unnest($1::text[], $2::bigint[]) AS given (key, fence)),
  free AS (
    SELECT k.key FROM reconcile_keys k JOIN given USING (key)
    WHERE k.fence = given.fence AND k.owner IS NULL AND coalesce(k.check_at, k.due_at) > clock_timestamp()
    ORDER BY k.key FOR NO KEY UPDATE OF k
  )
  UPDATE reconcile_keys k
  SET due_at = CASE WHEN k.check_at IS NULL THEN now() + ${ms('$3')} ELSE k.due_at END,
      check_at = CASE WHEN k.check_at IS NOT NULL THEN now() + ${ms('$3')} END,
      probed_at = CASE WHEN ${ms('$3')} > interval '0' THEN now() ELSE k.probed_at END
  FROM free WHERE k.key = free.key
  RETURNING k.key`;

interface AcquiredRow {
  key: string;
  fence: string;
  tenant_id: string;
  failures: number;
  taken_over: boolean;
  waited_ms: number;
  queued_ms: number;
  unobserved_ms: number | null;
}

interface Wanted {
  readonly key: string;
  readonly owner: string;
  readonly leaseMs: number;
}

interface Given extends Release {
  readonly lease: Lease;
}

export class PgLeaseRepository extends LeaseRepository implements IdleKeys {
  private readonly acquisitions = new ReconcileBatch((wanted: readonly Wanted[]) => this.acquireAll(wanted));
  private readonly releases = new ReconcileBatch((given: readonly Given[]) => this.releaseAll(given));

  constructor(private readonly pool: ReconcilePool) {
    super();
  }

  async acquire(key: string, owner: string, leaseMs: number): Promise<Acquisition> {
    const row = await this.acquisitions.add({ key, owner, leaseMs });
    if (row === undefined) {
      return this.whyNot(key);
    }
    const id = key.slice(key.indexOf(':') + 1);
    const lease = { key, id, tenantId: row.tenant_id, owner, fence: BigInt(row.fence) };
    const { failures, taken_over: takenOver, waited_ms: waitedMs } = row;
    return {
      is: 'acquired',
      lease,
      failures,
      takenOver,
      waitedMs,
      queuedMs: row.queued_ms,
      unobservedMs: row.unobserved_ms ?? undefined,
    };
  }

  async extend(lease: Lease, leaseMs: number): Promise<boolean> {
    return (await this.changed('lease-extend', EXTEND, [...held(lease), leaseMs])) === 1;
  }

  async release(lease: Lease, release: Release): Promise<number> {
    const dueInMs = await this.releases.add({ lease, ...release });
    if (dueInMs === undefined) {
      throw new FencedOut(lease);
    }
    return dueInMs;
  }

  async forget(lease: Lease): Promise<void> {
    await this.changed('lease-forget', FORGET, held(lease));
  }

  async revokeAll(owner: string): Promise<string[]> {
    await this.changed('lease-bury', REVOKE_ALL, [owner]);
    return dueKeys(this.pool);
  }

  async postpone(leases: readonly Lease[], dueInMs: number): Promise<string[]> {
    const values = [leases.map((l) => l.key), leases.map((l) => l.fence), dueInMs];
    return (await this.rows<{ key: string }>('lease-postpone', POSTPONE, values)).map((row) => row.key);
  }

  private async acquireAll(wanted: readonly Wanted[]): Promise<(AcquiredRow | undefined)[]> {
    // If a batch has two lease requests for the same key, the first one gets the lease.
    const first = new Map(wanted.toReversed().map((want) => [want.key, want]));
    const calls = [...first.values()];
    const values = [calls.map((c) => c.key), calls.map((c) => c.owner), calls.map((c) => c.leaseMs)];
    const rows = await this.rows<AcquiredRow>('lease-acquire', ACQUIRE, values);
    const byKey = new Map(rows.map((row) => [row.key, row]));
    return wanted.map((want) => (first.get(want.key) === want ? byKey.get(want.key) : undefined));
  }

  private async releaseAll(given: readonly Given[]): Promise<(number | undefined)[]> {
    const values = [
      given.map((g) => g.lease.key),
      given.map((g) => g.lease.owner),
      given.map((g) => g.lease.fence),
      given.map((g) => g.dueInMs),
      given.map((g) => g.failures),
      given.map((g) => g.lastError ?? null),
      given.map((g) => g.isUnobserved === true),
      given.map((g) => g.urgency ?? null),
      given.map((g) => g.isQueued === true),
      given.map((g) => g.isSettled === true),
      given.map((g) => g.checkInMs ?? null),
    ];
    const rows = await this.rows<{ key: string; due_in_ms: number }>('lease-release', RELEASE, values);
    const byKey = new Map(rows.map((row) => [row.key, row.due_in_ms]));
    return given.map((g) => byKey.get(g.lease.key));
  }

  private async whyNot(key: string): Promise<Acquisition> {
    const [row] = await this.rows<{ busy: boolean; due_in_ms: number }>('lease-why-not', WHY_NOT, [key]);
    if (row === undefined) {
      return { is: 'missing' };
    }
    return row.busy || row.due_in_ms <= EARLY_MS ? { is: 'busy' } : { is: 'not-due', dueInMs: row.due_in_ms };
  }

  private async rows<T extends QueryResultRow>(name: string, text: string, values: unknown[]): Promise<T[]> {
    return (await this.pool.query<T>(prepared(name, text, values))).rows;
  }

  private async changed(name: string, text: string, values: unknown[]): Promise<number | null> {
    return (await this.pool.query(prepared(name, text, values))).rowCount;
  }
}

const prepared = (name: string, text: string, values: unknown[]): QueryConfig => ({ name, text, values });
const held = (lease: Lease): unknown[] => [lease.key, lease.owner, lease.fence];
