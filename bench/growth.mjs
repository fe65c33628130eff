// The bytes that a row of the audit log and of the usage tables adds to PostgreSQL and to each platform backup.
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { withStack } from './fleet/stack.mjs';
import { create, createTenants, issueKubeconfig, spread } from './fleet/workload.mjs';
import { progress, report } from './measure.mjs';

const SECRETS_KEY = randomBytes(32).toString('base64');

export const SMOKE = { rows: 20 };

/** Making this many real clusters and workers would take hours, so their rows are inserted. */
const CLUSTER_PERIODS = `
  INSERT INTO usage_periods (cluster_id, tenant_id, cluster_name, tier, started_at, ended_at)
  SELECT gen_random_uuid(), tenant_id, 'production-' || n, 'm', now() - random() * interval '1 year', now() - random() * interval '1 day'
  FROM clusters, generate_series(1, $1) n`;
const WORKER_PERIODS = `
  INSERT INTO worker_usage_periods (machine_id, tenant_id, cluster_id, cluster_name, class_name, started_at, ended_at)
  SELECT gen_random_uuid(), tenant_id, id, 'production', 'standard', now() - random() * interval '1 year', now() - random() * interval '1 day'
  FROM clusters, generate_series(1, $1)`;

/** @returns {Promise<number>} the size of a new platform backup */
async function backUp(stack) {
  const url = stack.postgres.url();
  const BACKUP_DIR = path.join(stack.dir, `measured-${randomBytes(4).toString('hex')}`);
  const env = { ...process.env, SECRETS_KEY, BACKUP_DIR, DATABASE_URL: url, DATABASE_SYSTEM_URL: url };
  await promisify(execFile)(process.execPath, ['bin/quorate-admin.mjs', 'platform', 'backup'], {
    cwd: stack.root,
    env,
  });
  const files = readdirSync(BACKUP_DIR, { recursive: true }).map((name) =>
    statSync(path.join(BACKUP_DIR, name)),
  );
  return files.filter((file) => file.isFile()).reduce((sum, { size }) => sum + size, 0);
}

/** @type {(stack: object, table: string, fill: () => Promise<unknown>) => Promise<object>} */
async function measure(stack, table, fill) {
  progress(`Filling ${table}`);
  const read = async () => {
    const [sizes] = await stack.query(
      `SELECT count(*)::int AS rows, pg_total_relation_size('${table}')::int AS stored FROM ${table}`,
    );
    return { ...sizes, backup: await backUp(stack) };
  };
  const before = await read();
  await fill();
  const after = await read();
  const perRow = (what) => Math.round((after[what] - before[what]) / (after.rows - before.rows));
  return report(
    `A row of ${table}`,
    `${perRow('stored')} bytes with its indexes, ${perRow('backup')} in a platform backup`,
  );
}

export function run({ rows = 1_000 } = {}) {
  return withStack({ settings: { SECRETS_KEY } }, async (stack) => {
    const [cluster] = spread('production', 1, await createTenants(stack, 1));
    await create(stack, [cluster]);
    const issueKubeconfigs = async () => {
      for (let count = 0; count < rows; count += 1) await issueKubeconfig(stack, cluster);
    };
    return [
      report('A platform backup with one cluster', `${Math.round((await backUp(stack)) / 1000)} KB`),
      await measure(stack, 'audit_events', issueKubeconfigs),
      await measure(stack, 'usage_periods', () => stack.query(CLUSTER_PERIODS, [rows])),
      await measure(stack, 'worker_usage_periods', () => stack.query(WORKER_PERIODS, [rows])),
    ];
  });
}
