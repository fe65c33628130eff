/** Tests row-level security: the database isolates tenants even if a query forgets to. */
import { readFileSync } from 'node:fs';
import { Client, Pool } from 'pg';
import { newId } from '../../src/platform/ids';
import { createTestDatabase, type TestDatabase } from '../support/database';

/** The tables that a token limited to some clusters may access: those clusters, and what changing them needs. */
const OPEN_TO_CLUSTER_TOKENS = [
  'machine_request_sets',
  'machine_requests',
  'audit_events',
  'audit_heads',
  'backup_schedules',
  'cluster_machines',
  'cluster_monitors',
  'cluster_revisions',
  'cluster_samples',
  'clusters',
  'config_patches',
  'etcd_backups',
  'events',
  'machine_classes',
  'machine_marks',
  'machine_sets',
  'machines',
  'operations',
  'outbox',
  'remediations',
];
/** The tables that their owner may access in `claim_standby`. */
const OPEN_TO_CLAIMS = [
  'tenants',
  'clusters',
  'reconcile_keys',
  'machine_sets',
  'config_patches',
  'machine_requests',
  'cluster_machines',
  'operations',
  'events',
  'remediations',
  'step_journal',
  'cluster_samples',
  'cluster_monitors',
];
/** The tables that a support session may access: cluster data, and its own audit trail. */
const OPEN_TO_SUPPORT = [
  'audit_events',
  'audit_heads',
  'cluster_machines',
  'cluster_monitors',
  'cluster_samples',
  'clusters',
  'events',
  'machine_marks',
  'operations',
  'outbox',
  'remediations',
];

describe('row-level security', () => {
  let database: TestDatabase;
  let admin: Client;
  let pool: Pool;
  const acme = newId();
  const globex = newId();
  beforeAll(async () => {
    database = await createTestDatabase();
    admin = new Client(database.adminUrl);
    await admin.connect();
    pool = new Pool({ connectionString: database.appUrl, max: 5 });
    // Ending a pool does not wait for its connections, and dropping the database terminates them.
    pool.on('error', () => undefined);
    await admin.query(
      `INSERT INTO tenants (id, name, display_name) VALUES ($1, 'acme', 'A'), ($2, 'globex', 'G')`,
      [acme, globex],
    );
    for (const tenant of [acme, globex]) {
      await admin.query(
        `INSERT INTO providers (id, tenant_id, name) SELECT gen_random_uuid(), $1, 'p' || n FROM generate_series(1, 5) n`,
        [tenant],
      );
    }
  });
  afterAll(async () => {
    await pool.end();
    await admin.end();
    await database.drop();
  });

  /** Runs one transaction on a pooled connection as the given tenant, or with no tenant set. */
  async function as<T>(
    tenant: string | undefined,
    work: (client: Pick<Client, 'query'>) => Promise<T>,
  ): Promise<T> {
    const client = await pool.connect();
    try {
      await client.query('BEGIN');
      if (tenant !== undefined) {
        await client.query(`SELECT set_config('app.tenant_id', $1, true)`, [tenant]);
      }
      return await work(client);
    } finally {
      await client.query('ROLLBACK');
      client.release();
    }
  }
  const tenantTables = async (): Promise<string[]> => {
    const { rows } = await admin.query<{ table_name: string }>(
      `SELECT table_name FROM information_schema.columns WHERE table_schema = 'public' AND column_name = 'tenant_id' ORDER BY 1`,
    );
    return rows.map((row) => row.table_name);
  };

  test('docs/reference/database-functions.md names exactly the functions and triggers that exist', async () => {
    const { rows } = await admin.query<{ name: string }>(`
      SELECT proname AS name FROM pg_proc WHERE pronamespace = 'public'::regnamespace
      UNION ALL SELECT relname || '.' || tgname FROM pg_trigger JOIN pg_class c ON c.oid = tgrelid
      WHERE relnamespace = 'public'::regnamespace AND NOT tgisinternal AND tgname <> 'journal'`);
    const page = readFileSync(`${__dirname}/../../docs/reference/database-functions.md`, 'utf8');
    expect(page.match(/(?<=^### ).+/gm)?.sort()).toEqual(rows.map(({ name }) => name).sort());
  });

  test('every table with tenant_id has forced row-level security and a policy for each role', async () => {
    const { rows } = await admin.query<{
      relname: string;
      relrowsecurity: boolean;
      relforcerowsecurity: boolean;
      policies: string[];
    }>(
      `SELECT c.relname, c.relrowsecurity, c.relforcerowsecurity,
              coalesce(array_agg(p.polname::text ORDER BY p.polname) FILTER (WHERE p.polname IS NOT NULL), '{}') AS policies
       FROM pg_class c LEFT JOIN pg_policy p ON p.polrelid = c.oid
       WHERE c.oid = ANY ($1::text[]::regclass[]) GROUP BY c.oid ORDER BY 1`,
      [[...(await tenantTables()), 'tenants']],
    );
    expect(rows.length).toBeGreaterThan(18);
    const policiesOf = (table: string): string[] => [
      ...(OPEN_TO_CLUSTER_TOKENS.includes(table) ? ['cluster_access'] : []),
      ...(table === 'service_ranges' ? ['next_revision'] : []),
      ...(OPEN_TO_CLAIMS.includes(table) ? ['standby_claim'] : []),
      ...(OPEN_TO_SUPPORT.includes(table) ? ['support_access'] : []),
      'system_access',
      'tenant_isolation',
      ...(['backup_schedules', 'etcd_backups'].includes(table) ? ['access_by_name'] : []),
      ...(table === 'clusters' ? ['creation_by_name'] : []),
      ...(['machines', 'reconcile_keys'].includes(table) ? ['verdict_age'] : []),
    ];
    expect(rows).toEqual(
      rows.map(({ relname }) => ({
        relname,
        relrowsecurity: true,
        relforcerowsecurity: true,
        policies: policiesOf(relname).sort(),
      })),
    );
  });

  test('neither login can bypass it, and neither owns a table', async () => {
    const roles = await admin.query(
      `SELECT rolname, rolsuper, rolbypassrls, rolcreaterole FROM pg_roles WHERE rolname LIKE 'quorate%' ORDER BY 1`,
    );
    expect(roles.rows).toEqual(
      ['quorate_app', 'quorate_cluster', 'quorate_support', 'quorate_system'].map((rolname) => ({
        rolname,
        rolsuper: false,
        rolbypassrls: false,
        rolcreaterole: false,
      })),
    );
    const owned = await admin.query(
      `SELECT c.relname FROM pg_class c JOIN pg_roles r ON r.oid = c.relowner WHERE r.rolname LIKE 'quorate%' AND c.relnamespace = 'public'::regnamespace`,
    );
    expect(owned.rows).toEqual([]);
  });

  test('without a tenant there are no rows, in any table that requests may read', async () => {
    for (const table of [...(await tenantTables()), 'tenants']) {
      const {
        rows: [grant],
      } = await admin.query<{ may: boolean }>(
        `SELECT has_table_privilege('quorate_app', $1, 'SELECT') AS may`,
        [table],
      );
      const count = await as(undefined, async (client) =>
        grant?.may === true ? (await client.query(`SELECT count(*)::int AS n FROM ${table}`)).rows[0].n : 0,
      );
      expect([table, count]).toEqual([table, 0]);
    }
  });

  test.each(['secrets', 'step_journal', 'reconcile_keys', 'discovery_affiliates', 'link_replicas'])(
    'requests have no access to %s at all',
    async (table) => {
      await expect(as(acme, (client) => client.query(`SELECT 1 FROM ${table}`))).rejects.toThrow(
        'permission denied',
      );
    },
  );

  /** Runs a transaction as a support session does: in its restricted database role, and limited to the given clusters. */
  const asSupport = <T>(clusters: readonly string[], work: (client: Pick<Client, 'query'>) => Promise<T>) =>
    as(acme, async (client) => {
      await client.query(`SELECT set_config('app.support_clusters', $1, true)`, [clusters.join(',')]);
      await client.query('SET LOCAL ROLE quorate_support');
      return work(client);
    });

  test('a support session has no access to any table that is not opened to it', async () => {
    const { rows } = await admin.query<{ name: string }>(
      `SELECT DISTINCT table_name AS name FROM information_schema.role_table_grants WHERE grantee = 'quorate_support' ORDER BY 1`,
    );
    expect(rows.map(({ name }) => name)).toEqual(OPEN_TO_SUPPORT);
    await expect(asSupport([], (client) => client.query('SELECT 1 FROM api_tokens'))).rejects.toThrow(
      'permission denied',
    );
  });

  test("a support session sees only its tenant's clusters in scope, and cannot change templates", async () => {
    const named = newId();
    const other = newId();
    const foreign = newId();
    const owners = [
      [named, acme],
      [other, acme],
      [foreign, globex],
    ];
    for (const [id, tenant] of owners) {
      await admin.query(
        `INSERT INTO clusters (id, tenant_id, name, spec, template_text, created_with_talos, endpoint_host) VALUES ($1::uuid, $2, $1::text, '{}', '', '1.13.9', $1::text)`,
        [id, tenant],
      );
    }
    const seen = (clusters: string[]): Promise<string[]> =>
      asSupport(clusters, async (client) =>
        (await client.query<{ id: string }>('SELECT id FROM clusters')).rows.map(({ id }) => id),
      );
    expect(await seen([named, foreign])).toEqual([named]);
    expect(await seen([])).toEqual([]);
    for (const change of [`spec = '{}'`, `template_text = 'x'`, 'delete_requested_at = now()']) {
      await expect(asSupport([named], (c) => c.query(`UPDATE clusters SET ${change}`))).rejects.toThrow(
        'permission denied',
      );
    }
  });

  test.each(['quorate_support', 'quorate_cluster'])(
    'the application role does not inherit the policies of %s',
    async (role) => {
      const { rows } = await as(acme, (client) =>
        client.query<{ inherits: boolean }>(`SELECT pg_has_role('quorate_app', $1, 'USAGE') AS inherits`, [
          role,
        ]),
      );
      expect(rows).toEqual([{ inherits: false }]);
    },
  );

  test('a row of another tenant cannot be inserted, reassigned, updated or deleted', async () => {
    const insert = `INSERT INTO providers (id, tenant_id, name) VALUES (gen_random_uuid(), $1, 'intruder')`;
    await expect(as(acme, (client) => client.query(insert, [globex]))).rejects.toThrow('row-level security');
    await expect(
      as(acme, (client) => client.query('UPDATE providers SET tenant_id = $1', [globex])),
    ).rejects.toThrow('row-level security');
    expect(
      (
        await as(acme, (client) =>
          client.query(`UPDATE providers SET name = name || 'x' WHERE tenant_id = $1`, [globex]),
        )
      ).rowCount,
    ).toBe(0);
    expect(
      (await as(acme, (client) => client.query('DELETE FROM providers WHERE tenant_id = $1', [globex])))
        .rowCount,
    ).toBe(0);
    expect((await as(acme, (client) => client.query('SELECT name FROM tenants'))).rows).toEqual([
      { name: 'acme' },
    ]);
  });

  test('two hundred interleaved transactions over five connections never mix', async () => {
    const seen = await Promise.all(
      Array.from({ length: 200 }, async (_, i) => {
        const tenant = [acme, globex, undefined][i % 3];
        const rows = await as(tenant, async (client) => {
          await client.query('SELECT pg_sleep(0.001)');
          return (await client.query<{ tenant_id: string }>('SELECT tenant_id FROM providers')).rows;
        });
        return { tenant, owners: [...new Set(rows.map((row) => row.tenant_id))] };
      }),
    );
    expect(seen.filter(({ tenant, owners }) => owners.join() !== (tenant ?? ''))).toEqual([]);
  });

  test('the audit log is append-only, also for the system role', async () => {
    const system = new Client(database.systemUrl);
    await system.connect();
    await expect(system.query('DELETE FROM audit_events')).rejects.toThrow('append-only');
    await expect(system.query(`UPDATE audit_events SET actor = 'nobody'`)).rejects.toThrow('append-only');
    await system.end();
  });
});
