// Copies the rows of one running cluster, to give the database a large fleet without its machines.

/** Each copy gets its own IDs and names: every occurrence of the original's is replaced, also inside JSON. */
const copy = (table, where, changes = `'{}'`) => `
  INSERT INTO ${table} SELECT copied.* FROM (SELECT to_jsonb(t)::text AS text FROM ${table} t WHERE ${where} OFFSET 0) original,
    generate_series($1::int, $2::int) n, jsonb_populate_record(NULL::${table}, renamed(text, n)::jsonb || ${changes}) copied`;

/**
 * `tenant` is SQL for the ID of the tenant of copy `n`, by default the original's.
 * @type {(stack: object, name: string, first: number, last: number, tenant?: string) => Promise<void>}
 */
export async function cloneCluster(stack, name, first, last, tenant) {
  const [{ id, tenant_id: owner }] = await stack.query('SELECT id, tenant_id FROM clusters WHERE name = $1', [
    name,
  ]);
  const own = `cluster_id = '${id}'`;
  const ofSets = `machine_set_id IN (SELECT id FROM machine_sets WHERE ${own})`;
  const sources = {
    machine_sets: own,
    machine_request_sets: ofSets,
    machine_requests: own,
    machines: own,
    cluster_machines: own,
    operations: own,
    events: own,
    etcd_backups: own,
  };
  const listed = Object.entries(sources).map(([table, where]) => `SELECT id FROM ${table} WHERE ${where}`);
  const ids = (await stack.query(`SELECT '${id}'::uuid AS id UNION ${listed.join(' UNION ')}`)).map(
    (row) => row.id,
  );
  const renamed = ids.reduce(
    (text, one) => `replace(${text}, '${one}', md5('${one}' || n)::uuid::text)`,
    `replace(replace(text, '${name}', '${name}-' || n), '${owner}', (${tenant ?? `'${owner}'`})::text)`,
  );
  await stack.query(`CREATE OR REPLACE FUNCTION renamed(text text, n int) RETURNS text RETURN ${renamed}`);
  const statements = [
    copy(
      'clusters',
      `id = '${id}'`,
      `jsonb_build_object('gateway_port', NULL, 'endpoint_host', n || '.invalid')`,
    ),
    ...Object.entries(sources).map(([table, where]) => copy(table, where)),
    copy('backup_schedules', own),
    copy('cluster_monitors', own),
    copy('reconcile_keys', `key = 'cluster:${id}'`),
  ];
  // Without triggers, so that the copies are neither journaled nor announced.
  await stack.query('SET session_replication_role = replica');
  for (const statement of statements) await stack.query(statement, [first, last]);
  await stack.query('RESET session_replication_role');
}
