import { createTestApi, type TestApi } from '../support/api';

const template = (name: string, protection?: boolean, size = 'xs'): string =>
  `kind: Cluster\nname: ${name}\nkubernetes: {version: v1.34.1}\ntalos: {version: v1.13.9}\n` +
  (protection === undefined ? '' : `features: {deletionProtection: ${protection}}\n`) +
  `---\nkind: ControlPlane\nmanaged: {enabled: true, size: ${size}}\n`;

describe('deletion protection', () => {
  let api: TestApi;
  let token: string;
  beforeAll(async () => {
    api = await createTestApi();
    token = await api.token('acme', 'operator');
  });
  afterAll(() => api.close());

  const post = (path: string, body: object = {}) => api.send('POST', `tenants/acme/${path}`, { token, body });
  const sync = (text: string, query = '') => post(`templates:sync${query}`, { template: text });
  const read = async (name: string) =>
    (await api.send('GET', `tenants/acme/clusters/${name}`, { token })).body;
  const remove = (name: string) => api.send('DELETE', `tenants/acme/clusters/${name}`, { token });

  test('a protected cluster is refused by both delete routes until it is unprotected', async () => {
    await sync(template('kept'));
    expect((await post('clusters/kept:protect')).body).toMatchObject({
      deletionProtection: true,
      refusedActions: expect.arrayContaining([
        expect.objectContaining({ action: 'delete', code: 'CLUSTER_PROTECTED' }),
      ]),
    });
    await post('clusters/kept:protect');
    for (const refused of [
      await remove('kept'),
      await post('templates:delete', { template: template('kept') }),
    ]) {
      expect([refused.status, refused.body.code]).toEqual([409, 'CLUSTER_PROTECTED']);
    }
    expect((await post('clusters/kept:unprotect')).body.deletionProtection).toBe(false);
    expect((await remove('kept')).status).toBe(202);
    expect((await post('clusters/kept:protect')).body.code).toBe('CLUSTER_DELETING');
    const { rows } = await api.sql.query(
      `SELECT action FROM audit_events WHERE action ~ 'protect' ORDER BY seq`,
    );
    expect(rows).toEqual([{ action: 'cluster.protect' }, { action: 'cluster.unprotect' }]);
  });

  test('a sync and a resize of a protected cluster succeed and keep the protection', async () => {
    await sync(template('busy', false));
    await post('clusters/busy:protect');
    expect((await sync(template('busy', false, 's'))).status).toBe(202);
    expect((await post('clusters/busy:scale', { size: 'm' })).status).toBe(202);
    expect(await read('busy')).toMatchObject({ size: 'm', deletionProtection: true });
  });

  test('a template protects a new cluster, again after an unprotect, and lifts the protection with false', async () => {
    await sync(template('coded', true));
    expect((await remove('coded')).body.code).toBe('CLUSTER_PROTECTED');
    await post('clusters/coded:unprotect');
    expect((await sync(template('coded', true), '?dryRun=true')).body.changes).toEqual([
      { path: 'features.deletionProtection', change: 'changed', before: 'false', after: 'true' },
    ]);
    await sync(template('coded', true));
    expect((await read('coded')).deletionProtection).toBe(true);
    await sync(template('coded', false));
    expect((await remove('coded')).status).toBe(202);
  });

  test('the database refuses the deletion of a protected cluster by a server of an earlier release', async () => {
    await sync(template('old', true));
    await expect(
      api.sql.query(`UPDATE clusters SET delete_requested_at = now() WHERE name = 'old'`),
    ).rejects.toThrow('clusters_protected_not_deleted');
  });
});
