/** Rewinds the records of clusters that a fast clock has dated in the future. */
import { isDeepStrictEqual } from 'node:util';
import type { Pool, PoolClient } from 'pg';
import { columnOf } from '../../../database/statements/json-columns';
import { rewindTimes } from '../../../domain/clusters/rewind-times';
import { CLUSTER_COLUMNS, MACHINE_COLUMNS } from '../../../domain/planner/model/stored/columns';
import { CLOCK_SKEW_MS } from '../../../domain/shared/clock-skew';
import type { Columns } from '../../../domain/shared/stored';

const namesOf = (columns: Columns): string => Object.keys(columns).map(columnOf).join(', ');

/** The columns with times that the planner compares. Probe results are left out: the next probe replaces them. */
const COLUMNS: Readonly<Record<string, string>> = {
  clusters: `${namesOf(CLUSTER_COLUMNS)}, created_at, changes_requested_at, gateway_port_tried_at, bootstrap_pinned_at,
    maintenance, blocked_drain, conditions, stuck, verdict, stray_members, schematics, manifests, reverted_sets, backup,
    ca_rotation, move`,
  machine_requests: `created_at, deprovision_requested_at, gate_opened_at, power_asked_at, power_state_at, lost_join_at,
    rejoin_asked_at, first_claimed_at`,
  machines: `${namesOf(MACHINE_COLUMNS)}, missing_since, gone_at, event_at, kubernetes, history, install_failure`,
  cluster_machines: 'created_at, conditions',
  machine_marks: 'at',
  remediations: 'started_at, ended_at',
  operations: 'created_at, finished_at',
  etcd_backups: 'taken_at, verified_at, drilled_at',
  fleet_upgrade_clusters: 'begun_at, progressed_at, ended_at',
};

const clusterOf = (table: string): string => (table === 'clusters' ? 'id' : 'cluster_id');
const valuesOf = (columns: string): string => `(SELECT to_jsonb(picked) FROM (SELECT ${columns}) picked)`;

/** Selects the clusters that have any time after $1. Times in UTC can be compared as text. */
const CANDIDATES = Object.entries(COLUMNS)
  .map(
    ([table, columns]) => `
      SELECT ${clusterOf(table)} AS id FROM ${table} WHERE ${clusterOf(table)} IS NOT NULL AND jsonb_path_exists(
        ${valuesOf(columns)}, 'strict $.** ? (@ like_regex "^[0-9-]{10}T" && @ > $limit)', jsonb_build_object('limit', $1::text))`,
  )
  .join(' UNION ');

/** A running reconcile has read the old times, so it loses its lease as in a crash. */
const RECONCILE_AGAIN = `
  UPDATE reconcile_keys SET due_at = clock_timestamp(), check_at = NULL, probed_at = NULL, fence = fence + 1,
    lease_expires_at = CASE WHEN owner IS NOT NULL THEN '-infinity'::timestamptz END
  WHERE key = 'cluster:' || $1`;

interface Row {
  readonly table: string;
  readonly ctid: string;
  readonly values: Readonly<Record<string, unknown>>;
}

/** Returns the number of clusters that had such records. */
export async function rewindFutureRecords(pool: Pool, now: Date): Promise<number> {
  const limit = new Date(now.getTime() + CLOCK_SKEW_MS).toISOString();
  const { rows } = await inTransaction(pool, (tx) => tx.query<{ id: string }>(CANDIDATES, [limit]));
  let count = 0;
  for (const { id } of rows) {
    count += (await inTransaction(pool, (tx) => rewindCluster(tx, id, now))) ? 1 : 0;
  }
  return count;
}

async function rewindCluster(tx: PoolClient, id: string, now: Date): Promise<boolean> {
  // The key comes first, as in every write of a reconcile.
  await tx.query(`SELECT FROM reconcile_keys WHERE key = 'cluster:' || $1 FOR UPDATE`, [id]);
  const stored: Row[] = [];
  for (const [table, columns] of Object.entries(COLUMNS)) {
    const text = `SELECT '${table}' AS table, ctid, ${valuesOf(columns)} AS values FROM ${table}
                  WHERE ${clusterOf(table)} = $1 FOR NO KEY UPDATE`;
    stored.push(...(await tx.query<Row>(text, [id])).rows);
  }
  let hasChanged = false;
  for (const [index, { table, ctid, values }] of rewindTimes(stored, now).entries()) {
    const changed = Object.keys(values).filter(
      (name) => !isDeepStrictEqual(values[name], stored[index]?.values[name]),
    );
    if (changed.length > 0) {
      hasChanged = true;
      await tx.query(
        `UPDATE ${table} SET (${changed.join()}) = (SELECT ${changed.join()} FROM jsonb_populate_record(NULL::${table}, $2))
         WHERE ctid = $1`,
        [ctid, values],
      );
    }
  }
  if (hasChanged) {
    await tx.query(RECONCILE_AGAIN, [id]);
  }
  return hasChanged;
}

async function inTransaction<T>(pool: Pool, work: (tx: PoolClient) => Promise<T>): Promise<T> {
  const tx = await pool.connect();
  // The pool handles the errors of idle connections only. A query reports this one too.
  const ignore = (): void => undefined;
  tx.on('error', ignore);
  try {
    await tx.query(`BEGIN; SET LOCAL timezone = 'UTC'`);
    const result = await work(tx);
    await tx.query('COMMIT');
    tx.off('error', ignore).release();
    return result;
  } catch (error) {
    // Closing the connection rolls the transaction back.
    tx.release(true);
    throw error;
  }
}
