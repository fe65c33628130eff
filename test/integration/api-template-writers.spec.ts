import { managed, startAcmeApi, type AcmeApi } from '../support/acme-api';
import type { Answered } from '../support/api';

describe("a template's writers", () => {
  let acme: AcmeApi;
  beforeAll(async () => {
    acme = await startAcmeApi();
  });
  afterAll(() => acme.api.close());

  const LABELED = 'labels: {team: shop}\n';
  const write = (writer: string, template: string, query = ''): Promise<Answered> =>
    acme.sync(template, query, { 'x-quorate-writer': writer });
  const settings = async (name: string): Promise<unknown> =>
    (await acme.get(`clusters/${name}/settings`)).body;
  const warningsOf = ({ body }: Answered): unknown[] =>
    (body.warnings as { code: string }[]).filter(({ code }) => code === 'UNDONE_BY_SYNC');
  const upgrade = (name: string): Promise<Answered> =>
    acme.api.send('POST', `tenants/acme/clusters/${name}/upgrade:start`, {
      token: acme.operator,
      body: { kubernetesVersion: '1.31.2' },
      headers: { 'x-quorate-writer': 'command' },
    });

  test('a file that reverts a form is refused with noRevert, and otherwise needs consent', async () => {
    await write('file', managed('shop'));
    await write('console', managed('shop', LABELED));
    expect(await settings('shop')).toMatchObject({
      lastWriter: { kind: 'console' },
      syncedFrom: { kind: 'file', fileName: 'demo.yaml' },
    });
    const reason = expect.stringMatching(/token:\S+ changed with the console: Cluster.labels.team$/);
    for (const query of ['?noRevert=true', '?noRevert=true&dryRun=true']) {
      expect(await write('file', managed('shop'), query)).toMatchObject({
        status: 409,
        body: { code: 'CHANGE_WOULD_REVERT', errors: [{ reason }] },
      });
    }
    expect((await acme.get('clusters/shop')).body.labels).toEqual({ team: 'shop' });

    expect((await write('file', managed('shop'))).body).toMatchObject({
      code: 'CONSENT_REQUIRED',
      errors: [{ reason }],
    });
    await write('file', managed('shop'), '?accept=revert');
    expect((await acme.get('clusters/shop')).body.labels).toEqual({});
    expect(await settings('shop')).toMatchObject({ lastWriter: { kind: 'file' } });
  });

  test('a sync without changes takes over the edits that its file has caught up with', async () => {
    await write('console', managed('adopted'));
    await write('console', managed('adopted', LABELED));
    expect(await settings('adopted')).toMatchObject({ syncedFrom: null });
    expect((await write('file', managed('adopted', LABELED))).body.unchanged).toBe(true);
    expect(await settings('adopted')).toMatchObject({ syncedFrom: { kind: 'file' } });
    expect((await write('file', managed('adopted'), '?noRevert=true')).status).toBe(202);
  });

  test('a command is told that Terraform will undo it, and keeps the comments', async () => {
    await write('terraform', `# Owned by Git\n${managed('planned')}`);
    expect(warningsOf(await upgrade('planned'))).toMatchObject([
      { code: 'UNDONE_BY_SYNC', reason: expect.stringContaining('Terraform manages') },
    ]);
    expect(await settings('planned')).toMatchObject({ lastWriter: { kind: 'command' } });
    const exported = await acme.api.send('GET', 'tenants/acme/clusters/planned/template', {
      token: acme.operator,
    });
    expect(exported.body.template).toMatch(/^# Owned by Git\n[^]*v1\.31\.2/);
  });

  test('a stored cluster and a client of an unknown kind cause no warning', async () => {
    await write('file', managed('stored'));
    await acme.api.sql.query(`UPDATE clusters SET writers = NULL WHERE name = 'stored'`);
    await write('something-new', managed('stored', LABELED));
    expect(await settings('stored')).toMatchObject({ lastWriter: null, syncedFrom: null });
    const synced = await write('file', managed('stored'), '?noRevert=true');
    expect([synced.status, warningsOf(synced)]).toEqual([202, []]);
  });
});
