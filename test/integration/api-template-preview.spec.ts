import { managed, startAcmeApi, type AcmeApi } from '../support/acme-api';
import type { Answered, TestApi } from '../support/api';

describe('a template that is not applied', () => {
  let api: TestApi;
  let operator: string;
  let viewer: string;
  let sync: AcmeApi['sync'];
  let get: AcmeApi['get'];
  beforeAll(async () => {
    ({ api, operator, viewer, sync, get } = await startAcmeApi());
  });
  afterAll(() => api.close());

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
          { what: '3 machines of the control plane: config changed without a reboot', destructive: false },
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
        { what: `1 machine of pool workers wiped and released: ${ids[1]}`, destructive: true },
      ]);
    });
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
});
