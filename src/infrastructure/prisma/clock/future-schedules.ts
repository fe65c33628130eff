/** Due times and leases that are further away than they can be set. A clock that has since been set back wrote them. */
import type { Client, Pool } from 'pg';
import { CLOCK_SKEW_MS } from '../../../domain/shared/clock-skew';
import { FIRST_READ_MS, DRILL_EVERY_MS, READ_EVERY_MS } from '../../../domain/backups/schedule-inspection';
import { MAX_RETRY_AFTER_MS } from '../../../domain/providers/plan-retry';
import { HOUR_MS, MINUTE_MS } from '../../../domain/shared/units';
import { OPEN } from '../../../database/statements/machine-request-statements';

interface Schedule {
  readonly table: string;
  readonly isAhead: string;
  readonly repair: string;
}

/** No lease or claim lasts longer. */
const LEASE_MS = MINUTE_MS;
/** A holder that is alive renews its lease before this time. */
const LEASE_END = `now() + interval '${LEASE_MS} milliseconds'`;

/** An infinite time is set on purpose. */
const beyond = (column: string, longestMs = 0): string =>
  `(${column} > now() + interval '${longestMs + CLOCK_SKEW_MS} milliseconds' AND isfinite(${column}))`;

const time = (table: string, column: string, longestMs = 0, only = 'true'): Schedule => ({
  table,
  isAhead: `${beyond(column, longestMs)} AND ${only}`,
  repair: `${column} = now()`,
});

/** A lease without a holder is the hold of a platform restore. */
const lease = (table: string, only = 'true'): Schedule => ({
  table,
  isAhead: `${beyond('lease_expires_at', LEASE_MS)} AND lease_holder IS NOT NULL AND ${only}`,
  repair: `lease_expires_at = ${LEASE_END}`,
});

const KEYS: Schedule = {
  table: 'reconcile_keys',
  isAhead: 'key_is_ahead(due_at, started_at, finished_at)',
  // A running reconcile loses its lease, as in a crash. `due_at` is after `started_at`, as for any requested reconcile.
  repair: `due_at = now(), started_at = now() - interval '1 microsecond', finished_at = NULL, fence = fence + 1,
           check_at = NULL, lease_expires_at = CASE WHEN owner IS NOT NULL THEN '-infinity'::timestamptz END`,
};

const OTHERS: readonly Schedule[] = [
  {
    table: 'backup_schedules',
    isAhead: `${beyond('started_at')} OR ${beyond('claimed_until', LEASE_MS)}
              OR (reason <> 'schedule' AND ${beyond('due_at', 15 * MINUTE_MS)})`,
    repair: `started_at = now(), due_at = CASE WHEN due_at IS NOT NULL THEN now() END, claimed_by = NULL, claimed_until = NULL`,
  },
  time('backup_schedules', 'drill_due_at', DRILL_EVERY_MS),
  time('backup_schedules', 'orphaned_at'),
  time('etcd_backups', 'read_due_at', Math.max(FIRST_READ_MS, READ_EVERY_MS)),
  time('etcd_backups', 'retired_at', HOUR_MS),
  lease('machine_requests', OPEN.sql),
  time('machine_requests', 'next_attempt_at', MAX_RETRY_AFTER_MS, OPEN.sql),
  lease('provider_states'),
  time('cluster_monitors', 'claimed_slot'),
  time('release_feeds', 'due_at', 1.1 * HOUR_MS),
  time('fleet_upgrades', 'claimed_until', LEASE_MS),
  time('kubernetes_audit_batches', 'due_at', LEASE_MS),
  ...['opened_at', 'recovered_at', 'released_at'].map((column) => time('remediation_breakers', column)),
  // A delivery can wait for hours, so its last attempt shows the wrong clock.
  time(
    'webhook_deliveries',
    'next_attempt_at',
    0,
    `state = 'Pending' AND ${beyond('coalesce(last_attempt_at, created_at)')}`,
  ),
  time('webhook_deliveries', 'claimed_until', 0, beyond('last_attempt_at')),
];

/** Rows that are locked are being written, with the right time. */
const update = ({ table, isAhead, repair }: Schedule): string => `
  UPDATE ${table} SET ${repair}
  WHERE ctid = ANY (ARRAY(SELECT ctid FROM ${table} WHERE ${isAhead} FOR NO KEY UPDATE SKIP LOCKED))`;

const FIND = [KEYS, ...OTHERS]
  .map(
    ({ table, isAhead }) => `SELECT '${table}' AS name WHERE EXISTS (SELECT FROM ${table} WHERE ${isAhead})`,
  )
  .join(' UNION ');

/** Lists the tables in which work waits for a wrong time. */
export async function findFutureSchedules(session: Client | Pool): Promise<string[]> {
  return (await session.query<{ name: string }>(`${FIND} ORDER BY 1`)).rows.map(({ name }) => name);
}

/** Makes that work due now, and returns the keys of the reconciles among it. */
export async function resetFutureSchedules(session: Pool): Promise<string[]> {
  const { rows } = await session.query<{ key: string }>(`${update(KEYS)} RETURNING key`);
  for (const schedule of OTHERS) {
    await session.query(update(schedule));
  }
  return rows.map(({ key }) => key);
}
