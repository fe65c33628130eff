/** Tests the audit log: lists, exports and tamper detection. */
import { AuditLog } from '../../src/database/audit-log';
import { TenantUnitOfWork } from '../../src/database/tenant-unit-of-work';
import type { AuditAction } from '../../src/domain/audit/audit-actions';
import { DenialLog } from '../../src/modules/access/denial-log';
import { newId } from '../../src/platform/ids';
import { createTestApi, type Answered, type TestApi, managedTemplate } from '../support/api';

const NOTED = { actor: 'token:flood', code: 'FORBIDDEN', requestId: 'req-flood' } as const;

describe('the audit log', () => {
  let api: TestApi;
  let admin: string;
  let staff: string;
  beforeAll(async () => {
    api = await createTestApi();
    admin = await api.token('acme', 'admin');
    staff = await api.token('platform', 'platform-admin');
    for (const name of ['one', 'two', 'three']) {
      await api.send('POST', 'tenants/acme/tokens', { token: admin, body: { name, role: 'viewer' } });
    }
    await api.send('DELETE', 'tenants/acme/tokens/two', { token: admin });
  });
  afterAll(() => api.close());

  const get = (path: string, token = admin): Promise<Answered> =>
    api.send('GET', `tenants/acme/${path}`, { token });
  const objects = async (query: string): Promise<string[]> =>
    ((await get(`audit?${query}`)).body.items as { object: string }[]).map((row) => row.object);
  const linesOf = (answer: Answered): Record<string, unknown>[] =>
    answer.text
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as Record<string, unknown>);

  test('lists newest first, by page and by filter', async () => {
    expect(await objects('action=token.create')).toEqual(['token/three', 'token/two', 'token/one']);
    expect(await objects('object=token/two')).toEqual(['token/two', 'token/two']);
    expect(await objects('action=token.create&actor=token:one')).toEqual([]);
    expect(await objects('outcome=denied&action=token.create')).toEqual([]);
    expect(await objects(`to=${new Date(0).toISOString()}`)).toEqual([]);
    expect((await objects(`from=${new Date(0).toISOString()}`)).length).toBeGreaterThan(3);
    const first = await get('audit?action=token.create&pageSize=2');
    const second = await get(`audit?action=token.create&pageSize=2&pageToken=${first.body.nextPageToken}`);
    expect(second.body.items.map((row: { object: string }) => row.object)).toEqual(['token/one']);
    expect((await get(`audit?pageToken=${first.body.nextPageToken}`)).body.code).toBe('PAGE_TOKEN_INVALID');
  });

  test('responses forbid sniffing, framing, referrers and caching', async () => {
    for (const answer of [await get('audit'), await get('audit:export'), await get('nowhere')]) {
      expect(answer.headers).toMatchObject({
        'x-content-type-options': 'nosniff',
        'content-security-policy': "default-src 'none'; frame-ancestors 'none'",
        'referrer-policy': 'no-referrer',
        'cache-control': 'no-store',
      });
    }
  });

  test('is readable only by tenant admins and the platform', async () => {
    for (const path of ['audit', 'audit:export', 'audit:verify']) {
      for (const role of ['viewer', 'operator'] as const) {
        expect((await get(path, await api.token('acme', role))).status).toBe(403);
      }
      expect((await get(path, await api.token('globex', 'admin'))).body.code).toBe('TENANT_NOT_FOUND');
      expect((await get(path, staff)).status).toBe(200);
    }
  });

  test('an export has every row as JSON Lines, its own included, and ends with the chain head', async () => {
    const answer = await get('audit:export');
    expect([answer.status, answer.headers['content-type']]).toEqual([200, 'application/x-ndjson']);
    const lines = linesOf(answer);
    const rows = lines.slice(0, -1);
    expect(rows.map((row) => row['seq'])).toEqual(rows.map((_, index) => index + 1));
    const last = rows.at(-1);
    expect(last).toMatchObject({ action: 'audit.export', tenantId: api.tenantIds.acme });
    expect(lines.at(-1)).toEqual({
      end: { tenantId: api.tenantIds.acme, seq: last?.['seq'], hash: last?.['hash'] },
    });
    expect(answer.text).not.toContain(api.tenantIds.globex);
  });

  test("an operator's export has other hashes and no tenant's reason, and the server verifies it", async () => {
    const by = { actor: 'token:ann', requestId: 'req-reason' };
    const detail = { reason: 'Black Friday' };
    await api.app
      .get(TenantUnitOfWork)
      .run(api.tenantIds.acme, (tx) => api.app.get(AuditLog).allowed(tx, by, 'cluster.pause', 'x', detail));
    const whole = await get('audit:export');
    const redacted = await get('audit:export', staff);
    expect(whole.text).toContain('Black Friday');
    expect(redacted.text).not.toContain('Black Friday');
    for (const answer of [whole, redacted]) {
      const { end } = linesOf(answer).at(-1) as { end: { seq: number; hash: string } };
      expect(redacted.text.includes(end.hash)).toBe(answer === redacted);
      expect((await get(`audit:verify?seq=${end.seq}&hash=${end.hash}`, staff)).body.intact).toBe(true);
    }
  });

  test('a HEAD request for an export is not audited as an export', async () => {
    const before = (await objects('action=audit.export')).length;
    const url = '/api/v1/tenants/acme/audit:export';
    const headers = { authorization: `Bearer ${admin}` };
    expect((await api.app.inject({ method: 'HEAD', url, headers })).statusCode).toBe(200);
    expect(await objects('action=audit.export')).toHaveLength(before);
  });

  test('detects truncation by the chain head, and a rewritten log by an earlier export', async () => {
    const { end } = linesOf(await get('audit:export')).at(-1) as { end: { seq: number; hash: string } };
    const anchor = `audit:verify?seq=${end.seq}&hash=${end.hash}`;
    expect((await get(anchor)).body).toMatchObject({ intact: true, rows: end.seq });
    expect((await get(`audit:verify?seq=${end.seq}`)).status).toBe(422);
    expect((await get(`audit:verify?seq=${end.seq}&hash=${'0'.repeat(64)}`)).body.fault).toEqual({
      seq: end.seq,
      reason: 'AnchorNotFound',
    });
    const tenant = [api.tenantIds.acme];
    await api.sql.query(`SET session_replication_role = replica`); // the superuser's way past the triggers
    await api.sql.query(
      `CREATE TEMP TABLE kept AS SELECT * FROM audit_events WHERE tenant_id = '${tenant[0]}'`,
    );
    try {
      await api.sql.query(
        `DELETE FROM audit_events WHERE tenant_id = $1 AND seq = (SELECT max(seq) FROM kept)`,
        tenant,
      );
      expect((await get('audit:verify')).body.fault).toEqual({ seq: end.seq, reason: 'EndCutOff' });
      // An attacker who can write both tables can truncate the chain's head too. Only an earlier export reveals that.
      await api.sql.query(
        `UPDATE audit_heads h SET seq = e.seq, hash = e.hash FROM audit_events e
         WHERE h.tenant_id = $1 AND e.tenant_id = $1 AND e.seq = (SELECT max(seq) FROM audit_events WHERE tenant_id = $1)`,
        tenant,
      );
      expect((await get('audit:verify')).body.intact).toBe(true);
      expect((await get(anchor)).body.fault).toEqual({ seq: end.seq, reason: 'AnchorNotFound' });
    } finally {
      await api.sql.query(`DELETE FROM audit_events WHERE tenant_id = $1`, tenant);
      await api.sql.query(`INSERT INTO audit_events SELECT * FROM kept`);
      await api.sql.query(`UPDATE audit_heads SET seq = $2, hash = decode($3, 'hex') WHERE tenant_id = $1`, [
        ...tenant,
        end.seq,
        end.hash,
      ]);
      await api.sql.query(`DROP TABLE kept; SET session_replication_role = origin`);
    }
    expect((await get(anchor)).body.intact).toBe(true);
  });

  test.each([
    `UPDATE audit_heads SET seq = seq - 1`,
    `UPDATE audit_heads SET hash = sha256('x')`,
    `DELETE FROM audit_heads`,
    `DELETE FROM audit_events`,
    `UPDATE audit_events SET actor = 'x'`,
  ])('the database refuses %s', async (statement) => {
    await expect(api.sql.query(statement)).rejects.toMatchObject({ code: '42501' });
  });

  test('denials are aggregated into a bounded number of rows, only in the log of the caller', async () => {
    const robot = await api.token('acme', 'viewer');
    const denied = api.app.get(DenialLog);
    await denied.write();
    const before = (await objects('outcome=denied&pageSize=500')).length;
    for (let n = 0; n < 3; n += 1) {
      await api.send('DELETE', 'tenants/acme/tokens/one', { token: robot });
      await api.send('GET', `tenants/globex/clusters/guess-${n}`, { token: robot });
      await api.send('GET', `tenants/acme/clusters/guess-${n}`, { token: robot });
    }
    await denied.write();
    const rows = (await get('audit?outcome=denied&pageSize=3')).body.items as object[];
    expect(rows).toEqual([
      expect.objectContaining({ action: 'cluster.get', detail: { code: 'CLUSTER_NOT_FOUND', count: 3 } }),
      expect.objectContaining({ action: 'cluster.get', detail: { code: 'TENANT_NOT_FOUND', count: 3 } }),
      expect.objectContaining({ action: 'token.delete', detail: { code: 'FORBIDDEN', count: 3 } }),
    ]);
    expect((await get('audit:export')).text).not.toContain('guess-');
    for (let n = 0; n < 40; n += 1) {
      denied.note({ ...NOTED, tenantId: api.tenantIds.acme, action: `cluster.flood-${n}` });
    }
    await api.send('POST', 'tenants/acme/tokens', { token: robot, body: { name: 'mine', role: 'admin' } });
    await denied.write();
    expect((await get('audit?action=several')).body.items).toMatchObject([
      { actor: NOTED.actor, detail: { code: 'SEVERAL', count: 30 } },
    ]);
    expect((await get('audit?action=token.create&outcome=denied')).body.items).toMatchObject([
      { actor: (rows[0] as { actor: string }).actor, detail: { code: 'FORBIDDEN', count: 1 } },
    ]);
    expect((await objects('outcome=denied&pageSize=500')).length).toBe(before + 3 + 11 + 1);
    const globex = await api.token('globex', 'admin');
    const theirs = await api.send('GET', 'tenants/globex/audit?outcome=denied', { token: globex });
    expect(theirs.text).not.toContain('cluster.get');
  });

  test("an operator's change is in the platform's log too, without the tenant's names, and only if it commits", async () => {
    const requestId = newId();
    const record = (actor: string, action: AuditAction, fails = false): Promise<void> =>
      api.app.get(TenantUnitOfWork).run(api.tenantIds.acme, async (tx) => {
        const detail = { changed: ['patches.secret-name'] };
        await api.app.get(AuditLog).allowed(tx, { actor, requestId }, action, 'cluster/copied', detail);
        if (fails) {
          throw new Error('rolled back');
        }
      });
    await record('platform:olga', 'machine.power-cycle');
    await record('platform:olga', 'cluster.explain');
    await record('token:olga', 'cluster.update');
    await expect(record('platform:olga', 'cluster.terminate', true)).rejects.toThrow('rolled back');
    await record('quorate-admin', 'cluster.release');

    const read = (path: string): Promise<Answered> =>
      api.send('GET', `tenants/platform/${path}`, { token: staff });
    const detail = { changed: ['patches'], tenant: api.tenantIds.acme };
    expect((await read('audit?object=tenant/acme/cluster/copied')).body.items).toMatchObject([
      { actor: 'quorate-admin', action: 'cluster.release', detail },
      { actor: 'platform:olga', action: 'machine.power-cycle', requestId, detail },
    ]);
    expect(await objects('object=cluster/copied')).toHaveLength(4);
    expect([(await read('audit:verify')).body, (await get('audit:verify')).body]).toMatchObject([
      { intact: true },
      { intact: true },
    ]);
  });

  test("a denial names its cluster only if that exists, and only in the caller's own log", async () => {
    const body = { template: managedTemplate('named') };
    await api.send('POST', 'tenants/acme/templates:sync', { token: admin, body });
    const viewer = await api.token('acme', 'viewer');
    const stranger = await api.token('globex', 'admin');
    for (const token of [viewer, stranger, staff]) {
      await api.send('DELETE', 'tenants/acme/clusters/named', { token });
      await api.send('DELETE', 'tenants/acme/clusters/made-up', { token });
    }
    await get('clusters/named/template?generation=99');
    await api.app.get(DenialLog).write();
    const deletions = async (tenant: string): Promise<string[]> => {
      const answer = await api.send('GET', `tenants/${tenant}/audit?action=cluster.delete`, { token: staff });
      return (answer.body.items as { object: string }[]).map(({ object }) => object).sort();
    };
    expect(await deletions('acme')).toEqual(['cluster', 'cluster/named']);
    expect(await deletions('globex')).toEqual(['cluster']);
    expect(await deletions('platform')).toEqual(['cluster', 'tenant/acme/cluster/named']);
    expect(await objects('outcome=denied&object=cluster/named')).toHaveLength(2);
  });

  describe('names the IDs in its entries', () => {
    const write = (tenantId: string, action: AuditAction, object: string, detail = {}): Promise<void> =>
      api.app
        .get(TenantUnitOfWork)
        .run(tenantId, (tx) =>
          api.app
            .get(AuditLog)
            .allowed(tx, { actor: 'user:corp:ann', requestId: 'req-names' }, action, object, detail),
        );
    const newestNames = async (tenant: string, token: string): Promise<unknown> =>
      (await api.send('GET', `tenants/${tenant}/audit?pageSize=1`, { token })).body.items[0].names;

    test('of a revoked invitation, whose creation is on another page', async () => {
      const body = { name: 'bob', role: 'viewer' };
      const { id } = (await api.send('POST', 'tenants/acme/invitations', { token: admin, body })).body;
      await api.send('DELETE', `tenants/acme/invitations/${id}`, { token: admin });
      expect(await newestNames('acme', admin)).toEqual({ [id]: 'bob' });
    });

    test('of a grant and a login that no longer exist', async () => {
      const grant = newId();
      const login = newId();
      await write(api.tenantIds.acme, 'role-binding.create', `role-binding/${grant}`, { group: 'corp:sre' });
      await write(api.tenantIds.acme, 'login', `token/login-${login}`);
      const ended = [`group/${grant}`, `login/login-${login}`];
      await write(api.tenantIds.acme, 'access.revoke', 'access', { ended });
      expect(await newestNames('acme', admin)).toEqual({ [grant]: 'corp:sre', [login]: 'corp:ann' });
    });

    test("of a tenant, only in the platform's log", async () => {
      const { acme, globex, platform } = api.tenantIds;
      for (const log of [acme, platform]) {
        await write(log, 'cluster.move', `tenant/${globex}/cluster/shop`);
      }
      expect(await newestNames('platform', staff)).toEqual({ [globex]: 'globex' });
      expect(await newestNames('acme', admin)).toEqual({});
    });

    test("of a tenant's machine, but not for an operator", async () => {
      const id = newId();
      await api.sql.query(
        `INSERT INTO machines (id, tenant_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, hostname)
         VALUES ($1, $2, 'ref', '127.0.0.1:1', '127.0.0.1:2', 'payroll-1')`,
        [id, api.tenantIds.acme],
      );
      await write(api.tenantIds.acme, 'machine.label', `machine/${id}`);
      expect(await newestNames('acme', admin)).toEqual({ [id]: 'payroll-1' });
      expect(await newestNames('acme', staff)).toEqual({});
    });
  });

  test('denials are written later if the database is unavailable', async () => {
    const denied = api.app.get(DenialLog);
    const written = () => objects('action=cluster.timeline');
    denied.note({ ...NOTED, tenantId: api.tenantIds.acme, action: 'cluster.timeline' });
    await api.sql
      .query(`CREATE FUNCTION stop() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'it stops' USING ERRCODE = '57P01'; END $$;
      CREATE TRIGGER stops BEFORE INSERT ON audit_events EXECUTE FUNCTION stop()`);
    await denied.write();
    await api.sql.query(`DROP FUNCTION stop CASCADE`);
    expect(await written()).toEqual([]);
    await denied.write();
    expect(await written()).toEqual(['cluster']);
  });

  test('a request fails and changes nothing if its audit row cannot be written', async () => {
    const template = `kind: Cluster\nname: shop\nkubernetes:\n  version: v1.31.1\ntalos:\n  version: v1.8.2\n---\nkind: ControlPlane\nmanaged:\n  enabled: true\n  size: xs\n`;
    const sync = (text: string) => ['POST', 'templates:sync', { template: text }] as const;
    const send = ([method, path, body]: readonly ['POST' | 'DELETE', string, object?]): Promise<Answered> =>
      api.send(method, `tenants/acme/${path}`, { token: admin, ...(body && { body }) });
    expect((await send(sync(template))).status).toBe(202);
    await api.sql.query(`UPDATE clusters SET bootstrapped_at = now()`);
    const all = `SELECT (SELECT json_agg(c) FROM clusters c) AS clusters, (SELECT count(*) FROM operations) AS operations,
      (SELECT count(*) FROM api_tokens WHERE revoked_at IS NULL) AS tokens, (SELECT count(*) FROM outbox) AS told`;
    const before = (await api.sql.query(all)).rows;
    await api.sql.query(`ALTER TABLE audit_events ADD CONSTRAINT is_full CHECK (false) NOT VALID`);
    const calls = [
      sync(template.replace('shop', 'other')),
      sync(template.replace('size: xs', 'size: s')),
      ['POST', 'clusters/shop/kubeconfig', {}],
      ['POST', 'clusters/shop/talosconfig', {}],
      ['POST', 'clusters/shop:pause', { reason: 'audit' }],
      ['DELETE', 'clusters/shop'],
      ['POST', 'tokens', { name: 'unseen', role: 'admin' }],
      ['DELETE', 'tokens/one'],
    ] as const;
    for (const call of calls) {
      const { status, body } = await send(call);
      expect([call[1], status, body.code]).toEqual([call[1], 500, 'INTERNAL']);
    }
    await api.sql.query(`ALTER TABLE audit_events DROP CONSTRAINT is_full`);
    expect((await api.sql.query(all)).rows).toEqual(before);
  });

  test('concurrent writers keep the hash chain intact', async () => {
    const made = await Promise.all(
      Array.from({ length: 12 }, (_, n) =>
        api.send('POST', 'tenants/acme/tokens', {
          token: admin,
          body: { name: `at-once-${n}`, role: 'viewer' },
        }),
      ),
    );
    expect(new Set(made.map(({ status }) => status))).toEqual(new Set([201]));
    expect((await get('audit:verify')).body).toMatchObject({ intact: true, fault: null });
  });
});
