import { createTestApi, HIDDEN_PROVIDER, type Answered, type TestApi } from '../support/api';

const managed = (name: string, extra = ''): string => `kind: Cluster
name: ${name}
kubernetes:
  version: v1.31.1
talos:
  version: v1.8.2
${extra}---
kind: ControlPlane
managed:
  enabled: true
  provider: default
  size: m
---
kind: Workers
machines: []
`;

describe('templates and clusters', () => {
  let api: TestApi;
  let operator: string;
  let viewer: string;
  beforeAll(async () => {
    api = await createTestApi();
    operator = await api.token('acme', 'operator');
    viewer = await api.token('acme', 'viewer');
  });
  afterAll(() => api.close());

  const sync = (template: string, query = '', headers: Record<string, string> = {}): Promise<Answered> =>
    api.send('POST', `tenants/acme/templates:sync${query}`, {
      token: operator,
      body: { template, fileName: 'demo.yaml' },
      headers,
    });
  const get = (path: string): Promise<Answered> => api.send('GET', `tenants/acme/${path}`, { token: viewer });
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

  test('upgrade:retry is accepted only for a halted upgrade', async () => {
    const first = await sync(managed('halted'));
    const retry = (): Promise<Answered> =>
      api.send('POST', 'tenants/acme/clusters/halted/upgrade:retry', { token: operator, body: {} });
    expect((await retry()).body).toMatchObject({ status: 409, code: 'NOTHING_TO_RETRY' });
    await api.sql.query(
      `UPDATE clusters SET conditions = '[{"type": "TalosUpToDate", "status": "False", "reason": "RolledBack", "message": "", "lastTransitionTime": ""}]' WHERE name = 'halted'`,
    );
    const answer = await retry();
    expect(answer.body).toMatchObject({ kind: 'upgrade', state: 'Pending', cluster: 'halted' });
    expect((await get(`operations/${first.body.id}`)).body.message).toBe('superseded by upgrade retry');
    const [row] = (await api.sql.query(`SELECT upgrade_retried_at AS at FROM clusters WHERE name = 'halted'`))
      .rows;
    expect(row).toEqual({ at: expect.any(Date) });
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
    const [{ status, body }, again] = [await ask(), await ask()];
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
          `SELECT action, detail->>'reason' AS reason FROM audit_events WHERE object = $1 AND action ~ 'pause|resume|abort|retry' ORDER BY seq`,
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
      expect((await get('stuck')).body.items).toEqual([{ cluster: 'stuck', ...stuck, forceable: false }]);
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
        { tenant: 'acme', cluster: 'stuck', managed: true, ...stuck, forceable: false },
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

    test('an upgrade can be paused, resumed, aborted and retried', async () => {
      await sync(managed('rolling'));
      const conditionsAre = (reason: string, status = 'False'): Promise<unknown> =>
        api.sql.query(
          `UPDATE clusters SET observed_generation = generation, conditions = jsonb_build_array(jsonb_build_object('type', 'TalosUpToDate', 'status', $2::text, 'reason', $1::text, 'message', '', 'lastTransitionTime', '')) WHERE name = 'rolling'`,
          [reason, status],
        );
      await conditionsAre('AllAtVersion', 'True');
      const stateOf = async (): Promise<string> =>
        (await get('clusters/rolling/upgrade')).body.state as string;
      expect(await stateOf()).toBe('Idle');
      expect((await post('rolling/upgrade:abort', { reason: 'x' })).body.code).toBe('NOTHING_TO_ABORT');
      expect((await post('rolling/upgrade:pause', { reason: 'sale' })).body).toMatchObject({
        state: 'Paused',
        talosVersion: '1.8.2',
        hold: { reason: 'sale' },
      });
      await post('rolling/upgrade:pause', { reason: 'sale' });
      expect((await post('rolling/upgrade:resume')).body).toMatchObject({ state: 'Idle', hold: null });
      await conditionsAre('Upgrading');
      expect(await stateOf()).toBe('Running');
      expect((await post('rolling/upgrade:abort', { reason: 'wrong' })).body.state).toBe('Aborted');
      expect((await post('rolling/upgrade:abort', { reason: 'again' })).body.hold.reason).toBe('wrong');
      expect((await post('rolling/upgrade:resume')).body.code).toBe('UPGRADE_ABORTED');
      expect((await post('rolling/upgrade:retry')).body.kind).toBe('upgrade');
      expect(await stateOf()).toBe('Running');
      await post('rolling/upgrade:abort', { reason: 'wrong' });
      expect((await sync(managed('rolling').replace('v1.8.2', 'v1.8.3'))).status).toBe(202);
      expect(await stateOf()).toBe('Running');
      expect(await audited('rolling')).toEqual([
        ['cluster.pause-upgrade', 'sale'],
        ['cluster.resume-upgrade', null],
        ['cluster.abort-upgrade', 'wrong'],
        ['cluster.retry-upgrade', null],
        ['cluster.abort-upgrade', 'wrong'],
      ]);
    });
  });

  describe('a preview', () => {
    const preview = (template: string, query = ''): Promise<Answered> =>
      api.send('POST', `tenants/acme/templates:preview${query}`, { token: operator, body: { template } });
    const labelled = (name: string, value: string): string =>
      managed(name, `patches: [{name: l, inline: {machine: {nodeLabels: {a.example/b: "${value}"}}}}]\n`);

    test('shows the diff and consequences without platform patches, and its token allows the sync', async () => {
      await sync(labelled('looked-at', 'x'));
      const { status, body } = await preview(labelled('looked-at', 'y'));
      expect(status).toBe(200);
      expect(body).toMatchObject({
        action: 'update',
        violations: [],
        groups: [
          { machineSet: 'control-planes', machine: null, machines: 3, effect: 'live', reboot: [] },
          {},
        ],
        consequences: [
          { what: '3 machines of set control-planes: config changed without a reboot', destructive: false },
          {},
        ],
      });
      expect(JSON.stringify(body)).toContain('+    a.example/b: \\"y\\"');
      expect(JSON.stringify(body)).not.toMatch(/kubespan|listen-metrics/i);
      const applied = await sync(labelled('looked-at', 'y'), `?previewToken=${body.token}`);
      expect(applied.body).toMatchObject({ kind: 'update' });
    });

    test('is stale when the cluster or the template has changed since', async () => {
      await sync(labelled('stale', 'x'));
      const { token } = (await preview(labelled('stale', 'y'))).body as { token: string };
      const other = await sync(labelled('stale', 'z'), `?previewToken=${token}`);
      expect(other.body).toMatchObject({ status: 412, code: 'PREVIEW_STALE' });
      await sync(labelled('stale', 'w'));
      const late = await sync(labelled('stale', 'y'), `?previewToken=${token}`);
      expect(late.body).toMatchObject({ status: 412, code: 'PREVIEW_STALE' });
      const now = (await get('clusters/stale')).body;
      expect(now.generation).toBe(2);
    });

    test('of a refused change lists the violations and has no token', async () => {
      await sync(managed('refused-preview'));
      const { status, body } = await preview(managed('refused-preview').replace('v1.8.2', 'v1.8.1'));
      expect(status).toBe(200);
      expect(body).toMatchObject({
        action: 'refused',
        exists: true,
        token: null,
        violations: [{ code: 'DOWNGRADE_REFUSED', path: 'Cluster.talos.version' }],
      });
      const dry = await sync(managed('refused-preview').replace('v1.8.2', 'v1.8.1'), '?dryRun=true');
      expect(dry.status).toBe(409);
    });

    test('lists the machines that would be wiped', async () => {
      const ids = ['11111111-1111-1111-1111-111111111111', '22222222-2222-2222-2222-222222222222'];
      const own = (list: string[]): string =>
        managed('lossy').replace('machines: []', `machines: [${list.join(', ')}]`);
      await sync(own(ids));
      const { body } = await preview(own(ids.slice(0, 1)));
      expect(body.consequences).toEqual([
        { what: `1 machine of set workers wiped and released: ${ids[1]}`, destructive: true },
      ]);
    });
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

  test('a rendered template shows sets and patches with their weights, and no secret', async () => {
    const patches =
      'patches:\n  - name: one\n    inline:\n      machine:\n        registries: {config: {a.example: {auth: {password: hunter2}}}}\n';
    const own = managed('rendered', patches).replace(/managed:[^-]+---/, 'machines: []\n---');
    const answer = await api.send('POST', 'tenants/acme/templates:render', {
      token: viewer,
      body: { template: own },
    });
    expect(answer.body).toMatchObject({
      cluster: 'rendered',
      resources: expect.arrayContaining([
        expect.objectContaining({ kind: 'MachineSet', name: 'control-planes' }),
        expect.objectContaining({ kind: 'ConfigPatch', name: '100-cluster-one' }),
      ]),
    });
    expect(JSON.stringify(answer.body)).not.toContain('hunter2');
    expect((await get('clusters/rendered')).status).toBe(404);
  });

  test('a dry run lists the changes and writes nothing', async () => {
    await sync(managed('dry'));
    const before = (await get('clusters/dry')).body;
    const answer = await sync(managed('dry', 'labels:\n  team: core\n'), '?dryRun=true');
    expect(answer.status).toBe(200);
    expect(answer.body).toMatchObject({
      cluster: 'dry',
      action: 'update',
      changes: [{ path: 'labels.team', change: 'added', after: 'core' }],
    });
    expect((await get('clusters/dry')).body).toEqual(before);
    expect((await sync(managed('absent'), '?dryRun=true')).body.action).toBe('create');
    expect((await get('clusters/absent')).status).toBe(404);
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
    const [hidden, none] = [
      await sync(managed('x').replace('provider: default', `provider: ${HIDDEN_PROVIDER}`)),
      await sync(managed('x').replace('provider: default', 'provider: nowhere')),
    ];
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
    const down = await sync(managed('fixed').replace('v1.8.2', 'v1.8.1'), '?allowDowngrade=true');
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

  test('repeated deletions return one operation, and the name stays taken until it finishes', async () => {
    await sync(managed('doomed'));
    const { headers } = await get('clusters/doomed');
    const remove = (ifMatch?: string): Promise<Answered> =>
      api.send('DELETE', 'tenants/acme/clusters/doomed', {
        token: operator,
        headers: ifMatch === undefined ? {} : { 'if-match': ifMatch },
      });
    expect((await remove('"9999"')).status).toBe(412);
    const first = await remove(headers['etag']);
    expect([first.status, first.body.kind]).toEqual([202, 'delete']);
    const again = await api.send('POST', 'tenants/acme/templates:delete', {
      token: operator,
      body: { template: managed('doomed') },
    });
    expect(again.body.id).toBe(first.body.id);
    expect((await get('clusters/doomed')).body.state).toBe('Deleting');
    const taken = await sync(managed('doomed'));
    expect([taken.status, taken.body.code]).toEqual([409, 'CLUSTER_DELETING']);
    await api.sql.query(`DELETE FROM clusters WHERE name = 'doomed'`);
    expect((await sync(managed('doomed'))).status).toBe(202);
  });

  test('a kubeconfig needs a bootstrapped cluster, is audited, and lasts at most a day', async () => {
    await sync(managed('ready'));
    const ask = (body: object, token = operator): Promise<Answered> =>
      api.send('POST', 'tenants/acme/clusters/ready/kubeconfig', { token, body });
    expect((await ask({})).body.code).toBe('CLUSTER_NOT_READY');
    await api.sql.query(`UPDATE clusters SET bootstrapped_at = now() WHERE name = 'ready'`);
    expect((await ask({ breakGlass: true })).status).toBe(403);
    expect((await ask({ ttlSeconds: 86_401 })).status).toBe(422);
    const { body } = await ask({});
    expect(body.kubeconfig).toMatch(/^kubeconfig of ready for token:operator-/);
    expect(new Date(body.expiresAt).getTime() - Date.now()).toBeGreaterThan(3_500_000);
    const audit = await api.sql.query(
      `SELECT actor, detail FROM audit_events WHERE action = 'kubeconfig.create'`,
    );
    expect(audit.rows).toEqual([
      {
        actor: expect.stringMatching(/^token:operator-/),
        detail: { ttlSeconds: 3600, groups: ['system:masters'], bypass: 'bindings-missing' },
      },
    ]);
  });

  test.each([
    ['viewer', false, false, 'quorate:viewers', undefined],
    ['operator', true, false, 'quorate:operators', undefined],
    ['admin', true, false, 'quorate:admins', undefined],
    ['admin', true, true, 'system:masters', 'break-glass'],
  ] as const)(
    'a %s (bindings applied: %s, break-glass: %s) gets the group %s',
    async (role, applied, breakGlass, group, bypass) => {
      const manifests = { 'quorate:access': { mode: 'full', objects: [], ...(applied && { hash: 'a' }) } };
      await api.sql.query(`UPDATE clusters SET manifests = $1 WHERE name = 'ready'`, [manifests]);
      const token = await api.token('acme', role);
      const { body } = await api.send('POST', 'tenants/acme/clusters/ready/kubeconfig', {
        token,
        body: { breakGlass },
      });
      expect(body.kubeconfig.split(' in ')[1]).toBe(group);
      const audit = await api.sql.query(
        `SELECT detail FROM audit_events WHERE action = 'kubeconfig.create' ORDER BY seq DESC`,
      );
      expect(audit.rows[0].detail).toEqual({ ttlSeconds: 3600, groups: [group], bypass });
    },
  );

  test('a token with 10 minutes left that asks for a 24-hour kubeconfig gets one that ends with the token', async () => {
    const ends = new Date(Date.now() + 600_000);
    const token = await api.token('acme', 'operator', ends);
    const { body } = await api.send('POST', 'tenants/acme/clusters/ready/kubeconfig', {
      token,
      body: { ttlSeconds: 86_400 },
    });
    expect(Math.abs(Date.parse(body.expiresAt) - ends.getTime())).toBeLessThan(60_000);
  });

  test('a cluster reports its explanation, its machines and whether a template is in sync', async () => {
    await sync(managed('told'));
    const {
      rows: [cluster],
    } = await api.sql.query<{ id: string; tenant_id: string }>(
      `SELECT id, tenant_id FROM clusters WHERE name = 'told'`,
    );
    await api.sql.query(
      `INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready) VALUES (gen_random_uuid(), $1, $2, 'control-planes', 'told-cp-1', 'control-plane', true, 'Running', true)`,
      [cluster?.tenant_id, cluster?.id],
    );
    const machines = (await get('clusters/told/machines')).body;
    expect(machines).toMatchObject({
      nextPageToken: '',
      items: [{ name: 'told-cp-1', set: 'control-planes', managed: true, ready: true }],
    });
    expect((await get('clusters/told/explain')).body).toMatchObject({
      cluster: 'told',
      summary: 'not reconciled yet',
      next: [],
      waiting: [],
      refused: [],
      replacements: [],
    });
    const status = (template: string): Promise<Answered> =>
      api.send('POST', 'tenants/acme/templates:status', { token: viewer, body: { template } });
    expect((await status(managed('told'))).body).toMatchObject({
      exists: true,
      inSync: true,
      operation: { kind: 'create' },
    });
    expect((await status(managed('told', 'labels:\n  a: b\n'))).body.inSync).toBe(false);
    expect((await status(managed('unheard-of'))).body).toMatchObject({
      exists: false,
      status: null,
      operation: null,
    });
  });

  test('explain lists replaced machines with reason and member counts, without request IDs', async () => {
    await sync(managed('mended'));
    await api.sql.query(
      `INSERT INTO remediations (id, tenant_id, cluster_id, machine_set_id, request_id, hostname, reason, message, arithmetic, attempt, started_at, ended_at, outcome)
       SELECT gen_random_uuid(), tenant_id, id, gen_random_uuid(), gen_random_uuid(), 'mended-cp-2', 'NoAnswer', 'silent for 5 minutes', '{"unhealthy": 1, "maxUnhealthy": 1}', n, now() - make_interval(mins => 10 - n), CASE n WHEN 1 THEN now() END, CASE n WHEN 1 THEN 'Failed' END
       FROM clusters, generate_series(1, 2) AS n WHERE name = 'mended'`,
    );
    const { replacements } = (await get('clusters/mended/explain')).body;
    const told = {
      machine: 'mended-cp-2',
      reason: 'NoAnswer',
      message: 'silent for 5 minutes',
      arithmetic: { unhealthy: 1, maxUnhealthy: 1 },
      startedAt: expect.any(String),
    };
    expect(replacements).toEqual([
      { ...told, attempt: 2, outcome: 'Replacing', endedAt: null },
      { ...told, attempt: 1, outcome: 'Failed', endedAt: expect.any(String) },
    ]);
  });

  test('a timeline pages events and operations, newest first, and outlives its cluster', async () => {
    await sync(managed('storied'));
    const [cluster] = (await api.sql.query(`SELECT id, tenant_id FROM clusters WHERE name = 'storied'`)).rows;
    await api.sql.query(
      `INSERT INTO events (id, tenant_id, cluster_id, type, reason, message, count, first_at, last_at)
       SELECT gen_random_uuid(), $1, $2, 'Warning', 'MembersUnhealthy', 'm' || n, n, '2026-01-01', now() + n * interval '1 microsecond'
       FROM generate_series(1, 3) n`,
      [cluster?.tenant_id, cluster?.id],
    );
    const told: string[] = [];
    const read = async (token = ''): Promise<void> => {
      const { status, body } = await get(`clusters/storied/timeline?pageSize=2&pageToken=${token}`);
      expect(status).toBe(200);
      const { items, nextPageToken } = body as unknown as {
        items: { kind: string; reason: string; message: string }[];
        nextPageToken: string;
      };
      told.push(...items.map((e) => `${e.kind} ${e.reason} ${e.message}`));
      await (nextPageToken === '' ? undefined : read(nextPageToken));
    };
    await read();
    const events = ['m3', 'm2', 'm1'].map((message) => `event MembersUnhealthy ${message}`);
    expect(told).toEqual([...events, expect.stringMatching(/^operation CreateAsked requested by operator/)]);
    await api.sql.query(`DELETE FROM clusters WHERE name = 'storied'`);
    expect((await get('clusters/storied/timeline')).status).toBe(200);
    expect((await get('clusters/nobody/timeline')).status).toBe(404);
  });

  test('paging returns each cluster once, and a page token works only for its own list', async () => {
    const seen: string[] = [];
    let token = '';
    do {
      const { body } = await get(`clusters?pageSize=2&pageToken=${token}`);
      seen.push(...body.items.map((c: { name: string }) => c.name));
      token = body.nextPageToken;
    } while (token !== '');
    expect(seen).toEqual([...new Set(seen)].sort());
    const { body } = await get('clusters?pageSize=1');
    expect((await get(`operations?pageToken=${body.nextPageToken}`)).body.code).toBe('PAGE_TOKEN_INVALID');
    const globex = await api.token('globex', 'viewer');
    const stolen = await api.send('GET', `tenants/globex/clusters?pageToken=${body.nextPageToken}`, {
      token: globex,
    });
    expect(stolen.body.code).toBe('PAGE_TOKEN_INVALID');
  });

  test('the cluster list is filtered, sorted and paged, and the summary counts match it', async () => {
    for (const name of ['filtered-b', 'filtered-a', 'filtered-c']) {
      await sync(managed(name));
    }
    await api.sql.query(`UPDATE clusters SET state = 'Ready' WHERE name IN ('filtered-a', 'filtered-b')`);
    await api.sql.query(`UPDATE clusters SET delete_requested_at = now() WHERE name = 'filtered-b'`);
    const names = async (query: string, token = ''): Promise<string[]> => {
      const { body } = await get(`clusters?search=FILTERED-&pageSize=1&${query}&pageToken=${token}`);
      const found = body.items.map((c: { name: string }) => c.name.at(-1));
      return body.nextPageToken === '' ? found : [...found, ...(await names(query, body.nextPageToken))];
    };
    const talos = (await get('clusters/filtered-a')).body.talosVersion;
    const table = {
      'order=name': 'abc',
      'order=-name': 'cba',
      'order=createdAt': 'bac',
      'order=-createdAt': 'cab',
      'state=Ready': 'a',
      'state=Deleting': 'b',
      'state=Ready,Deleting': 'ab',
      [`talosVersion=${talos}`]: 'abc',
      'talosVersion=0.0.1': '',
      'kubernetesVersion=0.0.1': '',
    };
    for (const [query, found] of Object.entries(table)) {
      expect([query, (await names(query)).join('')]).toEqual([query, found]);
    }
    const { total, states, talosVersions } = (await get('clusters:summary')).body;
    const all = (await get('clusters?pageSize=500')).body.items;
    expect(total).toBe(all.length);
    const sum = (shares: { count: number }[]): number => shares.reduce((n, { count }) => n + count, 0);
    expect([sum(states), sum(talosVersions)]).toEqual([total, total]);
    const deleting = all.filter((c: { state: string }) => c.state === 'Deleting').length;
    expect(states).toContainEqual({ value: 'Deleting', count: deleting });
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
    const [made, remade] = [await make(), await make()];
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

describe('an installation for untrusted tenants', () => {
  test('with KUBECONFIG_MAX_SECONDS=300 shortens a 24-hour kubeconfig to five minutes', async () => {
    const api = await createTestApi({ KUBECONFIG_MAX_SECONDS: '300' });
    const token = await api.token('acme', 'operator');
    await api.send('POST', 'tenants/acme/templates:sync', { token, body: { template: managed('short') } });
    await api.sql.query('UPDATE clusters SET bootstrapped_at = now()');
    await api.send('POST', 'tenants/acme/clusters/short/kubeconfig', { token, body: { ttlSeconds: 86_400 } });
    const { rows } = await api.sql.query(
      `SELECT detail FROM audit_events WHERE action = 'kubeconfig.create'`,
    );
    await api.close();
    expect(rows).toMatchObject([{ detail: { ttlSeconds: 300 } }]);
  });

  test('warns in a preview of authorized networks that leave out the caller', async () => {
    const api = await createTestApi();
    const token = await api.token('acme', 'operator');
    const warnings = async (network: string) => {
      const template = managed('closed').replace(
        'talos:',
        `features: {authorizedNetworks: [${network}]}\ntalos:`,
      );
      const { body } = await api.send('POST', 'tenants/acme/templates:preview', {
        token,
        body: { template },
      });
      return body.warnings.filter(({ code }: { code: string }) => code === 'CALLER_NOT_AUTHORIZED');
    };
    const found = [await warnings('127.0.0.0/8'), await warnings('192.0.2.0/24')];
    await api.close();
    expect(found).toMatchObject([[], [{ line: 5, reason: expect.stringContaining('127.0.0.1') }]]);
  });

  test('creates managed control planes with hidden nodes', async () => {
    const api = await createTestApi({ CONTROL_PLANE_NODES: 'hidden' });
    const token = await api.token('acme', 'operator');
    const body = { template: managed('shared') };
    await api.send('POST', 'tenants/acme/templates:sync', { token, body });
    const made = await api.send('GET', 'tenants/acme/clusters/shared', { token });
    expect(made.body).toMatchObject({ managed: true, hiddenNodes: true });
    await api.close();
  });
});
