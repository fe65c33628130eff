// Copies the rows of a small installation until it has three years of history. The copies have no secrets.
import { randomUUID } from 'node:crypto';
import { chainHash, NO_ROWS } from '../../dist/database/audit-chain.js';
import { cloneCluster } from '../fleet/clone-clusters.mjs';
import { progress } from '../measure.mjs';

const THREE_YEARS_MS = 3 * 365 * 86_400_000;
const AUDIT_ROWS = 2_000_000;
const AUDIT_ROWS_AT_ONCE = 10_000;
const ACTIONS = ['kubeconfig.issue', 'template.sync', 'cluster.explain', 'token.create', 'cluster.scale'];

/** No worker runs, so every cluster's status would soon count as stale. */
const KEEP_FRESH = `UPDATE reconcile_keys SET due_at = now() + interval '50 minutes', check_at = now() + interval '50 minutes',
  unobserved_since = NULL, started_at = now(), finished_at = now()`;

/** The time of copy `n` of `$1`. */
const PAST = `now() - n * interval '3 years' / $1::int`;
const NEW_ID = `'id', gen_random_uuid()`;
const derived = (name) => `md5(${name} || n)::uuid`;

/** Copies each matching row `count` times. `changes` are arguments of jsonb_build_object, for copy `n` of the row `t`. */
async function copy(stack, table, where, count, changes) {
  const [{ rows }] = await stack.query(`SELECT count(*)::int AS rows FROM ${table} WHERE ${where}`);
  if (rows === 0) throw new Error(`There is no row of ${table} to copy.`);
  await stack.query(
    `INSERT INTO ${table} SELECT copied.* FROM (SELECT * FROM ${table} WHERE ${where}) t, generate_series(1, $1::int) n,
       jsonb_populate_record(ROW(t.*)::${table}, jsonb_build_object(${changes})) copied`,
    [Math.ceil(count)],
  );
}

/** Selects one row of each cluster. */
const oneEach = (table) =>
  `id IN (SELECT DISTINCT ON (cluster_id) id FROM ${table} WHERE cluster_id IS NOT NULL)`;

async function addClusters(stack, { tenant, original }, { clusters, tenants, own }) {
  progress(`Copying ${clusters} clusters`);
  await cloneCluster(stack, original, 1, own.clusters);
  const names = `'name', 'other-' || n, 'display_name', 'other-' || n`;
  await copy(stack, 'tenants', `name = '${tenant.name}'`, tenants, `'id', ${derived(`'tenant'`)}, ${names}`);
  await cloneCluster(
    stack,
    original,
    own.clusters + 1,
    clusters,
    `md5('tenant' || (1 + n % ${tenants}))::uuid`,
  );
}

async function addWorkers(stack, { values: { clusterId } }, count) {
  const [{ id, request }] = await stack.query(
    `SELECT m.id, m.request_id AS request FROM machines m JOIN machine_sets s ON s.id = m.machine_set_id
     WHERE m.cluster_id = $1 AND s.role = 'worker'`,
    [clusterId],
  );
  const [machineId, requestId] = [derived(`'machine'`), derived(`'request'`)];
  const [name, ref] = [`'worker-' || n`, `'provider_machine_ref', 'ref-' || n`];
  await copy(
    stack,
    'machine_requests',
    `id = '${request}'`,
    count,
    `'id', ${requestId}, 'machine_id', ${machineId}, 'name', ${name}, ${ref}`,
  );
  await copy(
    stack,
    'machines',
    `id = '${id}'`,
    count,
    `'id', ${machineId}, 'request_id', ${requestId}, 'hostname', ${name}, ${ref}`,
  );
  await copy(stack, 'cluster_machines', `id = '${request}'`, count, `'id', ${requestId}, 'name', ${name}`);
  await stack.query(
    `UPDATE machine_sets SET replicas = replicas + $2 WHERE cluster_id = $1 AND role = 'worker'`,
    [clusterId, count],
  );
}

async function addHistories(stack, { rows }) {
  progress('Copying histories');
  const hash = `'hash', sha256((t.id::text || n)::bytea)`;
  const copies = [
    [
      'events',
      oneEach('events'),
      165,
      `${NEW_ID}, 'message', t.message || ' ' || n, 'first_at', ${PAST}, 'last_at', ${PAST}`,
    ],
    [
      'etcd_backups',
      oneEach('etcd_backups'),
      60,
      `${NEW_ID}, 'taken_at', t.taken_at - n * n * interval '20 minutes'`,
    ],
    [
      'operations',
      oneEach('operations'),
      10,
      `${NEW_ID}, 'created_at', ${PAST}, 'updated_at', ${PAST}, 'finished_at', ${PAST}`,
    ],
    ['api_tokens', `name = 'bench'`, 2_000, `${NEW_ID}, 'name', 'token-' || n, ${hash}`],
    ['invitations', 'true', 1_000, `${NEW_ID}, 'name', 'person-' || n, ${hash}`],
    ['role_bindings', 'true', 500, `${NEW_ID}, 'group', 'group-' || n`],
    ['webhook_deliveries', 'true', 50_000, `${NEW_ID}, 'created_at', ${PAST}`],
    [
      'fleet_upgrades',
      'true',
      100,
      `'id', ${derived(`'rollout'`)}, 'started_at', ${PAST}, 'ended_at', ${PAST}`,
    ],
  ];
  for (const [table, where, count, changes] of copies) await copy(stack, table, where, count * rows, changes);
  await stack.query(
    `INSERT INTO usage_periods (cluster_id, tenant_id, cluster_name, tier, started_at, ended_at)
     SELECT id, tenant_id, name, 'm', ${PAST}, ${PAST} + interval '30 days' FROM clusters, generate_series(1, $1::int) n`,
    [Math.ceil(33 * rows)],
  );
  await stack.query(`
    DELETE FROM fleet_upgrade_clusters;
    INSERT INTO fleet_upgrade_clusters (tenant_id, fleet_upgrade_id, position, cluster_id, name, state, ended_at)
      SELECT u.tenant_id, u.id, row_number() OVER (PARTITION BY u.id) - 1, c.id, t.name || '/' || c.name, 'Done', u.ended_at
      FROM fleet_upgrades u, clusters c JOIN tenants t ON t.id = c.tenant_id;
    INSERT INTO machine_links (id, tenant_id, machine_id, request_id, address, public_key, kernel_log)
      SELECT gen_random_uuid(), tenant_id, id, request_id, 'address-' || id, 'key-' || id, (SELECT kernel_log FROM machine_links LIMIT 1)
      FROM machines ON CONFLICT DO NOTHING`);
}

/** Continues a tenant's hash chain. */
async function extendChain(stack, tenantId, count) {
  const [head] = await stack.query(
    `INSERT INTO audit_heads AS h VALUES ($1, 0, decode($2, 'hex')) ON CONFLICT (tenant_id) DO UPDATE SET seq = h.seq RETURNING *`,
    [tenantId, NO_ROWS.hash],
  );
  const bytea = (hex) => `\\x${hex}`;
  let hash = head.hash.toString('hex');
  let seq = Number(head.seq);
  const nextRow = (n) => {
    const requestId = randomUUID();
    const shared = {
      at: new Date(Date.now() - THREE_YEARS_MS * (1 - n / count)).toISOString(),
      actor: `token:token-${n % 40}`,
      action: ACTIONS[n % ACTIONS.length],
      object: `cluster/original-0-${n % 499}`,
      outcome: 'allowed',
      detail: { role: 'admin', ttlSeconds: 3_600 },
    };
    const previous = bytea(hash);
    seq += 1;
    hash = chainHash(hash, { ...shared, tenantId, seq, requestId });
    return {
      ...shared,
      id: randomUUID(),
      tenant_id: tenantId,
      seq,
      request_id: requestId,
      prev_hash: previous,
      hash: bytea(hash),
    };
  };
  for (let done = 0; done < count; done += AUDIT_ROWS_AT_ONCE) {
    const batch = Array.from({ length: Math.min(AUDIT_ROWS_AT_ONCE, count - done) }, (_, n) =>
      nextRow(done + n),
    );
    await stack.query(
      'INSERT INTO audit_events SELECT * FROM json_populate_recordset(NULL::audit_events, $1)',
      [JSON.stringify(batch)],
    );
  }
  await stack.query('UPDATE audit_heads SET seq = $2, hash = $3 WHERE tenant_id = $1', [
    tenantId,
    seq,
    bytea(hash),
  ]);
}

async function addAudit(stack, { tenant }, { own, tenants, rows }) {
  progress('Writing the audit log');
  const ofOthers = Math.ceil(((AUDIT_ROWS - own.audit) * rows) / tenants);
  const found = await stack.query(`SELECT id, name FROM tenants WHERE name = $1 OR name LIKE 'other-%'`, [
    tenant.name,
  ]);
  for (const { id, name } of found) await extendChain(stack, id, name === tenant.name ? own.audit : ofOthers);
}

/** Prepares a database for its measurements. */
export async function settle(stack) {
  progress('Analyzing');
  await stack.query(KEEP_FRESH);
  await stack.query('VACUUM ANALYZE');
}

export async function age(stack, seeded, shape) {
  await addClusters(stack, seeded, shape);
  await stack.query('SET session_replication_role = replica');
  await addWorkers(stack, seeded, shape.own.workers - 3);
  await addHistories(stack, shape);
  await addAudit(stack, seeded, shape);
  await stack.query('RESET session_replication_role');
  await settle(stack);
}
