import { managed, startAcmeApi, type AcmeApi } from '../support/acme-api';
import { createTestApi, HIDDEN_PROVIDER, type Answered, type TestApi } from '../support/api';

describe('a template sync', () => {
  let api: TestApi;
  let operator: string;
  let viewer: string;
  let sync: AcmeApi['sync'];
  let get: AcmeApi['get'];
  beforeAll(async () => {
    ({ api, operator, viewer, sync, get } = await startAcmeApi());
  });
  afterAll(() => api.close());

  const rows = async (table: string, name: string): Promise<Record<string, unknown>[]> =>
    (
      await api.sql.query<Record<string, unknown>>(
        `SELECT x.* FROM ${table} x JOIN clusters c ON c.id = x.cluster_id WHERE c.name = $1`,
        [name],
      )
    ).rows;

  test('a sync writes the cluster, its sets, its patches, an operation, an outbox row and an audit row', async () => {
    const patches =
      'patches:\n  - name: one\n    inline:\n      machine:\n        nodeLabels:\n          example.com/a: "10"\n';
    const answer = await sync(managed('first', patches));
    expect(answer.status).toBe(202);
    expect(answer.body).toMatchObject({
      kind: 'create',
      state: 'Pending',
      cluster: 'first',
      steps: [],
      error: null,
      finishedAt: null,
    });
    expect(answer.headers['location']).toBe(`/api/v1/tenants/acme/operations/${answer.body.id}`);

    const cluster = (await get('clusters/first')).body;
    expect(cluster).toMatchObject({
      name: 'first',
      managed: true,
      size: 'm',
      provider: 'default',
      talosVersion: '1.8.2',
      kubernetesVersion: '1.31.1',
      generation: 1,
      observedGeneration: 0,
    });
    expect(cluster.endpoint).toMatch(/^[a-z2-7]{16}\.clusters\.quorate\.internal$/);
    expect(
      (await rows('machine_sets', 'first')).map((s) => [s['name'], s['source_kind'], s['replicas']]),
    ).toContainEqual(['control-planes', 'managed', 3]);
    expect((await rows('config_patches', 'first')).map((p) => [p['name'], p['weight'], p['origin']])).toEqual(
      [['one', 100, 'tenant']],
    );
    const outbox = await api.sql.query<{ hint_key: string }>(
      `SELECT hint_key FROM outbox WHERE kind = 'Cluster' AND object_id = $1`,
      [cluster.id],
    );
    expect(outbox.rows).toEqual([{ hint_key: `cluster:${cluster.id}` }]);
    const audit = await api.sql.query(`SELECT action FROM audit_events WHERE object = 'cluster/first'`);
    expect(audit.rows).toEqual([{ action: 'cluster.create' }]);
  });

  test('a worker that is no longer listed keeps its own patch, and a listed one loses it', async () => {
    const id = '22222222-2222-4222-8222-222222222222';
    const listed = managed('unlisted').replace('machines: []', `machines: [${id}]`);
    const own = `---\nkind: Machine\nname: ${id}\npatches: [{ name: own, inline: { machine: { nodeLabels: { a: b } } } }]`;
    await sync(listed + own);
    await api.sql.query(
      `INSERT INTO machines (id, tenant_id, provider_machine_ref, cluster_id, machine_set_id, talos_endpoint, kubernetes_endpoint)
       SELECT $1, s.tenant_id, 'own', c.id, s.id, '', '' FROM machine_sets s JOIN clusters c ON c.id = s.cluster_id
       WHERE c.name = 'unlisted' AND s.role = 'worker'`,
      [id],
    );
    const patchedMachines = async (): Promise<unknown[]> =>
      (await rows('config_patches', 'unlisted')).map((patch) => patch['machine_id']);
    expect((await sync(managed('unlisted'), '?accept=destroy')).status).toBe(202);
    expect(await patchedMachines()).toContain(id);
    await sync(listed);
    expect(await patchedMachines()).not.toContain(id);
  });

  test('locates missing references in a template, and warns of fields without effect', async () => {
    const before = await api.sql.query('SELECT count(*) FROM clusters');
    const unknown = await sync(
      managed('classy').replace('machines: []', 'machineClass:\n  name: nowhere\n  size: 2'),
    );
    expect(unknown.status).toBe(422);
    expect(unknown.body.errors).toEqual([
      expect.objectContaining({ code: 'MACHINE_CLASS_UNKNOWN', file: 'demo.yaml', line: 16 }),
    ]);
    const encrypted = await sync(managed('crypt', 'features:\n  diskEncryption: true\n'));
    expect(encrypted.body.errors).toEqual([expect.objectContaining({ code: 'FIELD_UNAVAILABLE', line: 8 })]);
    const id = '11111111-1111-1111-1111-111111111111';
    const disk = `install:\n  diskSelector: disk.transport = "nvme"\n`;
    const own = `---\nkind: Workers\nname: own\nmachines: [${id}]\n---\nkind: Machine\nname: ${id}\n${disk}`;
    const selector = await sync(`${managed('disks')}${own}`);
    expect(selector.body.errors).toEqual([
      expect.objectContaining({ code: 'DISK_SELECTOR', line: expect.any(Number), column: 17 }),
    ]);
    // This installation has no Image Factory.
    const extended = await sync(`${managed('extended')}${own.replace(disk, 'kernelArgs: [a=b]\n')}`);
    expect(extended.body.errors).toEqual([
      expect.objectContaining({ code: 'FIELD_UNAVAILABLE', path: `Machine[${id}].kernelArgs` }),
    ]);
    expect((await api.sql.query('SELECT count(*) FROM clusters')).rows).toEqual(before.rows);

    const kept = await sync(managed('proxied', 'features:\n  enableWorkloadProxy: true\n'));
    expect(kept.status).toBe(202);
    expect(kept.body.warnings).toContainEqual(
      expect.objectContaining({ code: 'FIELD_WITHOUT_EFFECT', path: 'Cluster.features.enableWorkloadProxy' }),
    );
    const awaiting = await sync(`${managed('awaiting')}${own.replace(disk, 'locked: true\n')}`);
    expect(awaiting.status).toBe(202);
    expect(awaiting.body.warnings).toContainEqual(
      expect.objectContaining({ code: 'MACHINE_AWAITED', missing: id, column: 12 }),
    );
  });

  test('an unchanged template starts no operation, whatever the state of the last one', async () => {
    const first = await sync(managed('same'));
    expect(first.body.unchanged).toBe(false);
    const { id } = first.body as { id: string };
    for (const state of ['Running', 'Succeeded', 'Failed']) {
      await api.sql.query('UPDATE operations SET state = $1 WHERE id = $2', [state, id]);
      const again = await sync(`# ${state}\n${managed('same')}`);
      expect(again.body).toMatchObject({ id, kind: 'create', state, unchanged: true });
      expect(again.headers['operation-id']).toBe(id);
    }
    expect(await rows('operations', 'same')).toHaveLength(1);
    expect((await get('clusters/same')).body.generation).toBe(1);
  });

  test('a changed template supersedes the running operation', async () => {
    const first = await sync(managed('moving'));
    const second = await sync(managed('moving', 'labels:\n  team: core\n'));
    expect(second.body).toMatchObject({ kind: 'update', state: 'Pending' });
    expect((await get(`operations/${first.body.id}`)).body).toMatchObject({
      state: 'Superseded',
      message: 'superseded by a newer template',
    });
    expect((await get('clusters/moving')).body).toMatchObject({ generation: 2, labels: { team: 'core' } });
  });

  test('a changed template leaves a running restore open', async () => {
    const { id } = (await sync(managed('restoring'))).body;
    await api.sql.query(`UPDATE operations SET kind = 'restore', state = 'Running' WHERE id = $1`, [id]);
    await sync(managed('restoring', 'labels:\n  team: core\n'));
    expect((await get(`operations/${id}`)).body.state).toBe('Running');
  });

  test('a failed upgrade that an older release stored with only finished steps shows its failed step', async () => {
    const { id } = (await sync(managed('stored'))).body;
    await api.sql.query(
      `UPDATE operations SET kind = 'upgrade', state = 'Failed', finished_at = now(), error = '{"code":"ROLLED_BACK"}',
         steps = '[{"name":"Workers ready","state":"done"}]' WHERE id = $1`,
      [id],
    );
    expect((await get(`operations/${id}`)).body.steps).toMatchObject([
      { name: 'Workers ready', state: 'done', count: null },
      { name: 'Talos at its version', state: 'failed' },
    ]);
  });

  test('an unchanged template lists a halt, and none after a retry that no reconcile has seen', async () => {
    const { id } = (await sync(managed('halted'))).body;
    const condition = {
      type: 'TalosUpToDate',
      status: 'False',
      reason: 'RolledBack',
      message: 'rolled back',
    };
    await api.sql.query(`UPDATE operations SET state = 'Failed' WHERE id = $1`, [id]);
    await api.sql.query(`UPDATE clusters SET conditions = $1 WHERE name = 'halted'`, [
      JSON.stringify([condition]),
    ]);
    const { halts, warnings } = (await sync(managed('halted'))).body;
    expect(halts).toMatchObject([{ code: 'ROLLED_BACK', requester: 'tenant' }]);
    expect(warnings).toContainEqual(expect.objectContaining({ code: 'CHANGE_HALTED' }));
    const body = { template: managed('halted') };
    const status = await api.send('POST', 'tenants/acme/templates:status', { token: operator, body });
    expect(status.body.halts).toEqual(halts);

    const retry = await api.send('POST', 'tenants/acme/clusters/halted/upgrade:retry', {
      token: operator,
      body: {},
    });
    expect((await sync(managed('halted'))).body).toMatchObject({ id: retry.body.id, halts: [] });
  });

  test('an export is audited, syncs back without a change, and shows nothing of the platform', async () => {
    const patches =
      'patches:\n  - name: one\n    inline:\n      machine:\n        nodeLabels: {a.example/b: "1"}\n';
    await sync(managed('exported', patches));
    const answer = await api.send('GET', 'tenants/acme/clusters/exported/template', { token: operator });
    expect(answer.status).toBe(200);
    const { template, files } = answer.body as { template: string; files: Record<string, string> };
    expect(files).toEqual({});
    expect(template).not.toContain(HIDDEN_PROVIDER);
    expect((await sync(template)).body).toMatchObject({ unchanged: true });
    const audit = await api.sql.query(
      `SELECT 1 FROM audit_events WHERE action = 'template.export' AND object = 'cluster/exported'`,
    );
    expect(audit.rowCount).toBe(1);
    const refused = await api.send('GET', 'tenants/acme/clusters/exported/template', { token: viewer });
    expect(refused.status).toBe(403);
  });

  test.each([
    {
      name: 'a provider that does not exist',
      from: 'provider: default',
      to: 'provider: nowhere',
      code: 'PROVIDER_UNKNOWN',
    },
    {
      name: 'the real name of a hidden provider',
      from: 'provider: default',
      to: `provider: ${HIDDEN_PROVIDER}`,
      code: 'PROVIDER_UNKNOWN',
    },
    { name: 'an old Talos', from: 'v1.8.2', to: 'v1.8.0', code: undefined },
    { name: 'an unknown tier', from: 'size: m', to: 'size: xxl', code: undefined },
    { name: 'an unknown field', from: 'size: m', to: 'size: m\n  colour: red', code: undefined },
  ])('refuses $name with file, line and remedy, and changes nothing', async ({ from, to, code }) => {
    const answer = await sync(managed('refused').replace(from, to));
    expect([answer.status, answer.body.code]).toEqual([422, 'TEMPLATE_INVALID']);
    expect(answer.body.errors[0]).toMatchObject({
      file: 'demo.yaml',
      line: expect.any(Number),
      reason: expect.any(String),
      remedy: expect.any(String),
      ...(code === undefined ? {} : { code }),
    });
    expect((await get('clusters/refused')).status).toBe(404);
  });

  test('a hidden provider gets the same error as an unknown one', async () => {
    const hidden = await sync(managed('x').replace('provider: default', `provider: ${HIDDEN_PROVIDER}`));
    const none = await sync(managed('x').replace('provider: default', 'provider: nowhere'));
    const text = (answer: Answered, name: string): string =>
      JSON.stringify(answer.body.errors).replaceAll(name, 'NAME');
    expect(text(hidden, HIDDEN_PROVIDER)).toBe(text(none, 'nowhere'));
    expect(none.body.errors[0].remedy).toBe('Choose one of: default.');
  });

  test('refuses to make a managed cluster unmanaged, and to go down a version', async () => {
    await sync(managed('fixed'));
    const own = managed('fixed').replace(
      'managed:\n  enabled: true\n  provider: default\n  size: m',
      'machines:\n  - f1540412-f12e-4570-a803-1e685faf08bc',
    );
    const unmanaged = await sync(own);
    expect([unmanaged.status, unmanaged.body.code, unmanaged.body.errors[0].code]).toEqual([
      409,
      'CHANGE_REFUSED',
      'MANAGED_IMMUTABLE',
    ]);
    const down = await sync(managed('fixed').replace('v1.8.2', 'v1.8.1'));
    expect([down.status, down.body.code]).toEqual([409, 'CHANGE_REFUSED']);
    expect((await get('clusters/fixed')).body).toMatchObject({
      managed: true,
      talosVersion: '1.8.2',
      generation: 1,
    });
  });

  test('twenty concurrent syncs leave one cluster, no duplicate set and one pending operation', async () => {
    const answers = await Promise.all(
      Array.from({ length: 20 }, (_, i) => sync(managed('race', `labels:\n  n: "${i % 4}"\n`))),
    );
    expect(answers.map((answer) => answer.status)).toEqual(Array.from({ length: 20 }, () => 202));
    const cluster = (await get('clusters/race')).body;
    const sets = await rows('machine_sets', 'race');
    expect(new Set(sets.map((set) => set['name'])).size).toBe(sets.length);
    const open = (await get('operations?cluster=race&pageSize=100')).body.items.filter(
      (o: { state: string }) => o.state === 'Pending',
    );
    expect(open).toHaveLength(1);
    expect(cluster.generation).toBeGreaterThan(0);
  });

  test('an idempotency key replays the first response, and is refused with another body', async () => {
    const headers = { 'idempotency-key': 'once-1' };
    const first = await sync(managed('once'), '', headers);
    const replay = await sync(managed('once'), '', headers);
    expect(replay.body).toEqual(first.body);
    expect([replay.status, replay.headers['idempotency-replayed'], replay.headers['location']]).toEqual([
      202,
      'true',
      first.headers['location'],
    ]);
    expect((await sync(managed('twice'), '', headers)).body.code).toBe('IDEMPOTENCY_MISMATCH');
    const secret = await api.token('acme', 'admin');
    const make = (): Promise<Answered> =>
      api.send('POST', 'tenants/acme/tokens', {
        token: secret,
        body: { name: 'ci', role: 'viewer' },
        headers: { 'idempotency-key': 'token-1' },
      });
    const made = await make();
    const remade = await make();
    expect([made.status, remade.body.token]).toEqual([201, made.body.token]);
    const kept = await api.sql.query(`SELECT response::text FROM idempotency_keys`);
    expect(JSON.stringify(kept.rows)).not.toContain(made.body.token);
  });

  test('the last 20 template revisions can be listed and exported', async () => {
    const token = await api.token('acme', 'operator');
    const sync = async (size: string): Promise<void> => {
      const body = {
        template: `kind: Cluster\nname: turned\nkubernetes:\n  version: v1.31.1\ntalos:\n  version: v1.8.2\n---\nkind: ControlPlane\nmanaged:\n  enabled: true\n  size: ${size}\n`,
      };
      expect((await api.send('POST', 'tenants/acme/templates:sync', { token, body })).status).toBe(202);
    };
    const read = (path: string): Promise<Answered> =>
      api.send('GET', `tenants/acme/clusters/turned/${path}`, { token });
    await sync('m');
    expect((await read('revisions')).body).toEqual({ items: [] });
    await sync('l');
    const { body } = await read('revisions');
    expect(body.items).toMatchObject([
      { generation: 1, changedBy: expect.stringMatching(/^token:operator/) },
    ]);
    expect((await read('template?generation=1')).body.template).toContain('size: m');
    expect((await read('template')).body.template).toContain('size: l');
    expect((await read('template?generation=9')).body.code).toBe('REVISION_NOT_FOUND');
    for (let count = 0; count < 11; count += 1) {
      await sync('m');
      await sync('l');
    }
    expect((await read('revisions')).body.items).toHaveLength(20);
  });
});

describe('an installation without managed control planes', () => {
  let api: TestApi;
  beforeAll(async () => {
    api = await createTestApi({ MANAGED_CONTROL_PLANES: 'false' });
  });
  afterAll(() => api.close());

  test('refuses them where the template asks for one', async () => {
    const token = await api.token('acme', 'operator');
    const answer = await api.send('POST', 'tenants/acme/templates:sync', {
      token,
      body: { template: managed('off'), fileName: 'off.yaml' },
    });
    expect([answer.status, answer.body.code]).toEqual([409, 'MANAGED_CONTROL_PLANES_DISABLED']);
    expect(answer.body.errors[0]).toMatchObject({ file: 'off.yaml', line: 10, path: 'ControlPlane.managed' });
    expect((await api.send('GET', 'options', { token })).body).toMatchObject({
      managedControlPlanes: false,
      providers: [],
    });
  });
});
