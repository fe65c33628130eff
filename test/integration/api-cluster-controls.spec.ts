import { managed, startAcmeApi, type AcmeApi } from '../support/acme-api';
import { HIDDEN_PROVIDER, type Answered, type TestApi } from '../support/api';

describe('actions on a cluster', () => {
  let api: TestApi;
  let operator: string;
  let sync: AcmeApi['sync'];
  let get: AcmeApi['get'];
  beforeAll(async () => {
    ({ api, operator, sync, get } = await startAcmeApi());
  });
  afterAll(() => api.close());

  test('a viewer reads the settings that the template sets, and the defaults of the others', async () => {
    const features = 'features:\n  auditLog: changes\n  authorizedNetworks: [203.0.113.0/24]\n---';
    await sync(managed('tuned').replace('---', features));
    const token = await api.token('acme', 'viewer');
    expect((await api.send('GET', 'tenants/acme/clusters/tuned/settings', { token })).body).toEqual({
      auditLog: 'changes',
      workloadIdentity: false,
      issuer: null,
      authorizedNetworks: ['203.0.113.0/24'],
      lastWriter: null,
      syncedFrom: null,
    });
  });

  test('a CA rotation starts once, and only on a settled cluster', async () => {
    await sync(managed('leaky'));
    const ask = (): Promise<Answered> =>
      api.send('POST', 'tenants/acme/clusters/leaky:rotate-ca', {
        token: operator,
        body: { reason: 'a kubeconfig leaked' },
      });
    const become = (columns: string) => api.sql.query(`UPDATE clusters SET ${columns} WHERE name = 'leaky'`);
    expect((await ask()).body).toMatchObject({ status: 409, code: 'CLUSTER_NOT_READY' });
    await become('bootstrapped_at = now()');
    expect((await ask()).body).toMatchObject({ status: 409, code: 'UPGRADE_RUNNING' });
    await become('observed_generation = generation');
    const withIdentity = (query: string): Promise<Answered> =>
      api.send('POST', `tenants/acme/clusters/leaky:rotate-ca${query}`, {
        token: operator,
        body: { reason: 'theft', replaceDiscoveryIdentity: true },
      });
    const preview = await withIdentity('?dryRun=true');
    expect(preview.status).toBe(200);
    expect(preview.body.consequences).toEqual(
      expect.arrayContaining([
        {
          topic: 'Credentials',
          what: expect.stringMatching(/^Ends .*bootstrap tokens.*the discovery identity/),
          destructive: true,
        },
        {
          topic: 'Unchanged',
          what: expect.stringMatching(/^Keeps .*service-account tokens/),
          destructive: false,
        },
        {
          topic: 'Traffic',
          what: expect.stringMatching(/^Pods' traffic .* is interrupted/),
          destructive: true,
        },
      ]),
    );
    const move = {
      providerId: api.tenantIds.acme,
      to: 'other',
      by: 'ops',
      at: new Date(),
      reason: '',
      state: 'waiting',
    };
    await become(`move = '${JSON.stringify(move)}'`);
    for (const query of ['?dryRun=true', '']) {
      expect((await withIdentity(query)).body).toMatchObject({
        status: 409,
        code: 'DISCOVERY_IDENTITY_NEEDED',
        detail: expect.stringContaining('being moved'),
      });
    }
    await become('move = NULL');
    const { status, body } = await ask();
    const again = await ask();
    expect([status, body.kind, body.state]).toEqual([202, 'rotate-ca', 'Pending']);
    expect(again.body).toMatchObject({ status: 409, code: 'CA_ROTATION_RUNNING' });
    const { rows } = await api.sql.query(
      `SELECT ca_rotation ->> 'reason' AS asked, (SELECT detail ->> 'reason' FROM audit_events WHERE action = 'cluster.rotate-ca') AS audited
       FROM clusters WHERE name = 'leaky'`,
    );
    expect(rows).toEqual([{ asked: 'a kubeconfig leaked', audited: 'a kubeconfig leaked' }]);
  });

  describe('operator controls', () => {
    const post = (path: string, body: object = {}): Promise<Answered> =>
      api.send('POST', `tenants/acme/clusters/${path}`, { token: operator, body });
    const audited = async (name: string): Promise<unknown[]> =>
      (
        await api.sql.query(
          `SELECT action, detail->>'reason' AS reason FROM audit_events WHERE object = $1 AND action ~ 'pause|resume' ORDER BY seq`,
          [`cluster/${name}`],
        )
      ).rows.map(({ action, reason }) => [action, reason]);

    test('pause and resume are idempotent, audited, and enqueue a reconcile', async () => {
      await sync(managed('held'));
      expect((await get('clusters/held')).body.pause).toBeNull();
      expect((await post('held:pause', { reason: ' ' })).status).toBe(422);
      const first = await post('held:pause', { reason: 'audit' });
      expect(first.body.pause).toEqual({
        by: expect.stringMatching(/^token:operator/),
        at: expect.any(String),
        reason: 'audit',
      });
      expect((await post('held:pause', { reason: 'audit' })).body).toEqual(first.body);
      expect((await post('held:pause', { reason: 'longer audit' })).body.pause.reason).toBe('longer audit');
      expect((await sync(managed('held'))).body.warnings).toContainEqual(
        expect.objectContaining({ code: 'CLUSTER_PAUSED', reason: expect.stringContaining('longer audit') }),
      );
      expect((await post('held:resume?dryRun=true')).body.consequences).toHaveLength(1);
      expect((await get('clusters/held')).body.pause.reason).toBe('longer audit');
      expect((await post('held:resume')).body.pause).toBeNull();
      expect((await post('held:resume')).status).toBe(200);
      expect(await audited('held')).toEqual([
        ['cluster.pause', 'audit'],
        ['cluster.pause', 'longer audit'],
        ['cluster.resume', null],
      ]);
      const hints = await api.sql.query(`SELECT 1 FROM outbox WHERE hint_key = 'cluster:' || $1`, [
        first.body.id,
      ]);
      expect(hints.rows).toHaveLength(4);
      expect((await post('none:pause', { reason: 'x' })).body.code).toBe('CLUSTER_NOT_FOUND');
    });

    test('only the owner of a machine can lock, keep or replace it', async () => {
      const cluster = (await sync(managed('marked'))).body.cluster as string;
      const { id } = (await get(`clusters/${cluster}`)).body;
      for (const [name, role, isManaged] of [
        ['cp', 'control-plane', true],
        ['w', 'worker', false],
        ['x', 'worker', false],
      ]) {
        await api.sql.query(
          `INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready) VALUES (gen_random_uuid(), $1, $2, 's', $3, $4, $5, 'Running', true)`,
          [api.tenantIds.acme, id, name, role, isManaged],
        );
      }
      await api.sql.query(
        `INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec)
         SELECT id, tenant_id, cluster_id, id, id, name, '{}' FROM cluster_machines WHERE cluster_id = $1`,
        [id],
      );
      const staff = await api.token('platform', 'platform-admin');
      const ask = (machine: string, verb: string, token = operator): Promise<Answered> =>
        api.send('POST', `tenants/acme/clusters/marked/machines/${machine}:${verb}`, {
          token,
          body: verb.startsWith('un') ? {} : { reason: 'disk' },
        });
      const codeOf = async (...asked: Parameters<typeof ask>): Promise<unknown> =>
        (await ask(...asked)).body.code;
      expect((await ask('w', 'lock')).body.marks).toEqual([
        {
          kind: 'lock',
          by: expect.stringMatching(/^token:operator/),
          at: expect.any(String),
          reason: 'disk',
        },
      ]);
      await ask('w', 'lock');
      // A sync removes only what an earlier template set.
      await sync(managed('marked', 'labels:\n  a: b\n'));
      expect(
        (await get('clusters/marked/machines')).body.items.map((m: { marks: object[] }) => m.marks.length),
      ).toEqual([0, 1, 0]);
      expect((await ask('w', 'unlock')).body.marks).toEqual([]);
      expect([
        await codeOf('none', 'lock'),
        await codeOf('cp', 'lock'),
        await codeOf('cp', 'keep'),
        await codeOf('cp', 'remediate'),
        await codeOf('w', 'keep', staff),
        await codeOf('w', 'lock', staff),
      ]).toEqual([
        'CLUSTER_MACHINE_NOT_FOUND',
        'MANAGED_RESOURCE',
        'MANAGED_RESOURCE',
        'MANAGED_RESOURCE',
        'FORBIDDEN',
        'FORBIDDEN',
      ]);
      // The tenant is not told which platform operator it was.
      expect((await ask('cp', 'keep', staff)).body.marks).toMatchObject([
        { kind: 'keep', by: 'the platform' },
      ]);
      const foreseen = await ask('w', 'remediate?dryRun=true');
      // No worker has probed these machines.
      expect([foreseen.status, foreseen.body.consequences]).toEqual([
        200,
        [{ what: expect.stringContaining('currently blocked (NotMadeYet)'), destructive: false }],
      ]);
      const asked = await ask('w', 'remediate');
      expect(asked.body).toMatchObject({ kind: 'remediate', state: 'Pending', cluster: 'marked' });
      expect((await ask('w', 'remediate')).body.id).toBe(asked.body.id);
      expect(await codeOf('x', 'remediate')).toBe('REPLACEMENT_PENDING');
      // It goes on beside the operation of the template.
      const states = async (): Promise<unknown> =>
        (await get('operations?cluster=marked')).body.items.map((o: { kind: string; state: string }) => [
          o.kind,
          o.state,
        ]);
      await sync(managed('marked', 'labels:\n  a: c\n'));
      expect(await states()).toEqual([
        ['update', 'Pending'],
        ['remediate', 'Pending'],
        ['update', 'Superseded'],
        ['create', 'Superseded'],
      ]);
      const trail = await api.sql.query(
        `SELECT action, object FROM audit_events WHERE action LIKE 'machine.%' ORDER BY seq`,
      );
      expect(trail.rows.map(({ action, object }) => `${action} ${object}`)).toEqual([
        'machine.lock cluster/marked/machine/w',
        'machine.unlock cluster/marked/machine/w',
        'machine.keep cluster/marked/machine/cp',
        'machine.remediate cluster/marked/machine/w',
      ]);

      // The operation waits for all machines, so one that is not ready waits only until the removal of w begins.
      await api.sql.query(`UPDATE cluster_machines SET ready = false WHERE name = 'x'`);
      expect(await codeOf('x', 'remediate')).toBe('REPLACEMENT_PENDING');
      await api.sql.query(`UPDATE cluster_machines SET state = 'Deleting' WHERE name = 'w'`);
      await api.sql.query(`UPDATE cluster_machines SET ready = true WHERE name = 'x'`);
      expect(await codeOf('x', 'remediate')).toBe('REPLACEMENT_PENDING');
      await api.sql.query(`UPDATE cluster_machines SET ready = false WHERE name = 'x'`);
      expect((await ask('x', 'remediate?dryRun=true')).status).toBe(200);
      expect((await ask('x', 'remediate')).body).toMatchObject({ kind: 'remediate', state: 'Pending' });
      expect((await get(`operations/${asked.body.id as string}`)).body).toMatchObject({
        state: 'Superseded',
        message: 'superseded by the replacement of another machine',
      });
    });

    test('stuck objects are listed for the tenant and the platform, and only the owner can force removal', async () => {
      const staff = await api.token('platform', 'platform-admin');
      await sync(managed('stuck'));
      const { id } = (await get('clusters/stuck')).body;
      const stuck = {
        kind: 'MachineRequest',
        name: 'cp',
        waitsFor: 'WaitingForProvider',
        since: '2026-01-01T00:00:00.000Z',
        message: 'the provider is offline',
        action: 'Wait.',
      };
      await api.sql.query(
        `INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready) VALUES (gen_random_uuid(), $1, $2, 's', 'cp', 'control-plane', true, 'Deleting', false)`,
        [api.tenantIds.acme, id],
      );
      const become = (forceable: boolean): Promise<unknown> =>
        api.sql.query('UPDATE clusters SET stuck = $2::jsonb WHERE id = $1', [
          id,
          JSON.stringify([{ ...stuck, forceable }]),
        ]);
      await become(false);
      // As 0.6.0 stored it, without an actor.
      const shown = {
        cluster: 'stuck',
        ...stuck,
        cause: null,
        actor: 'unknown',
        command: null,
        forceable: false,
      };
      expect((await get('stuck')).body.items).toEqual([shown]);
      expect((await get('stuck?cluster=stuck')).body.items).toHaveLength(1);
      expect((await get('stuck?cluster=none')).body.code).toBe('CLUSTER_NOT_FOUND');
      const { rows } = await api.sql.query('SELECT id FROM providers WHERE name = $1', [HIDDEN_PROVIDER]);
      await api.sql.query(
        `INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint) VALUES (gen_random_uuid(), $1, $2, 'vm-left', '10.9.8.7:50000', '10.9.8.7:6443')`,
        [api.tenantIds.platform, rows[0].id],
      );
      const everywhere = await api.send('GET', 'stuck', { token: staff });
      expect(everywhere.body.items).toEqual([
        expect.objectContaining({ tenant: null, cluster: null, name: 'vm-left', waitsFor: 'Owner' }),
        {
          tenant: 'acme',
          managed: true,
          ...shown,
          message: 'Waiting for provider',
          action: 'Advice follows after the next reconcile.',
        },
      ]);
      expect((await api.send('GET', 'stuck', { token: operator })).status).toBe(403);

      const force = (token: string, query = ''): Promise<Answered> =>
        api.send('POST', `tenants/acme/clusters/stuck/machines/cp:force-end${query}`, {
          token,
          body: { reason: 'fire' },
        });
      expect((await force(operator)).body.code).toBe('MANAGED_RESOURCE');
      expect((await force(staff)).body.code).toBe('NOT_FORCEABLE');
      expect((await force(staff, '?dryRun=true')).body.code).toBe('NOT_FORCEABLE');
      await become(true);
      expect((await force(operator, '?dryRun=true')).body.code).toBe('MANAGED_RESOURCE');
      expect((await force(staff, '?dryRun=true')).body).toEqual({
        consequences: [
          expect.objectContaining({ destructive: false }),
          expect.objectContaining({ destructive: true }),
        ],
      });
      expect((await force(staff)).body.marks).toMatchObject([
        { kind: 'end', by: 'the platform', reason: 'fire' },
      ]);
      expect((await force(staff)).status).toBe(200);
      const trail = await api.sql.query(
        `SELECT detail->>'reason' AS reason FROM audit_events WHERE action = 'machine.force-end'`,
      );
      expect(trail.rows).toEqual([{ reason: 'fire' }]);
    });

    test('forcing a removal that waits for the Kubernetes API skips only the drain', async () => {
      await sync(managed('apiless'));
      const since = '2026-01-01T00:00:00.000Z';
      const entry = { kind: 'Machine', name: 'w', waitsFor: 'KubernetesApi', since, message: '', action: '' };
      await api.sql.query(
        `WITH c AS (UPDATE clusters SET stuck = $1 WHERE name = 'apiless' RETURNING *)
         INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready)
         SELECT gen_random_uuid(), tenant_id, id, 's', 'w', 'worker', false, 'Deleting', false FROM c`,
        [JSON.stringify([{ ...entry, forceable: true }])],
      );
      const force = (query = ''): Promise<Answered> =>
        post(`apiless/machines/w:force-end${query}`, { reason: 'no pods' });
      expect((await force('?dryRun=true')).body.consequences).toEqual([
        { what: expect.stringContaining('without a drain'), destructive: true },
      ]);
      expect((await force()).body.marks).toMatchObject([{ kind: 'skip-drain', reason: 'no pods' }]);
    });

    test("the deletion of a silent offered worker is the operator's to approve, with a warning about reused IDs", async () => {
      const staff = await api.token('platform', 'platform-admin');
      await sync(managed('silent'));
      const { rows } = await api.sql.query(
        `INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready)
         SELECT gen_random_uuid(), tenant_id, id, 's', 'w', 'worker', false, 'Deleting', false FROM clusters WHERE name = 'silent'
         RETURNING cluster_id AS id`,
      );
      const entry = {
        kind: 'MachineRequest',
        name: 'w',
        since: '2026-01-01T00:00:00.000Z',
        message: '',
        action: '',
      };
      const waitFor = (waitsFor: string) =>
        api.sql.query('UPDATE clusters SET stuck = $2::jsonb WHERE id = $1', [
          rows[0].id,
          JSON.stringify([{ ...entry, waitsFor, forceable: true, ofPlatform: true }]),
        ]);
      const destroy = (token: string, query = '') =>
        api.send('POST', `tenants/acme/clusters/silent/machines/w:force-end${query}`, {
          token,
          body: { reason: 'checked', destroy: true },
        });
      await waitFor('WaitingForProvider');
      expect((await destroy(staff)).body.code).toBe('NOT_FORCEABLE');
      await waitFor('DeletionDecision');
      expect((await destroy(operator)).body.code).toBe('MANAGED_RESOURCE');
      expect(JSON.stringify((await destroy(staff, '?dryRun=true')).body)).toContain(
        'destroys an unrelated VM',
      );
      expect((await destroy(staff)).status).toBe(200);
      const marks = await api.sql.query('SELECT kind, is_override FROM machine_marks WHERE cluster_id = $1', [
        rows[0].id,
      ]);
      expect(marks.rows).toEqual([{ kind: 'end', is_override: true }]);
    });
  });
});
