import { X509Certificate } from 'node:crypto';
import { parse } from 'yaml';
import { Lifecycle } from '../../src/platform/lifecycle/lifecycle';
import { ClusterSecrets } from '../../src/reconcile/ports/cluster-secrets';
import { managed, startAcmeApi, type AcmeApi } from '../support/acme-api';
import { createTestApi, startApi, type Answered, type TestApi } from '../support/api';

describe('a kubeconfig', () => {
  let api: TestApi;
  let operator: string;
  let sync: AcmeApi['sync'];
  let get: AcmeApi['get'];
  beforeAll(async () => {
    ({ api, operator, sync, get } = await startAcmeApi());
  });
  afterAll(() => api.close());

  test('a kubeconfig needs a bootstrapped cluster, is audited, and lasts at most a day', async () => {
    await sync(managed('ready'));
    const ask = (body: object, token = operator): Promise<Answered> =>
      api.send('POST', 'tenants/acme/clusters/ready/kubeconfig', { token, body });
    expect((await ask({})).body.code).toBe('CLUSTER_NOT_READY');
    await api.sql.query(`UPDATE clusters SET bootstrapped_at = now() WHERE name = 'ready'`);
    expect((await ask({ breakGlass: true })).status).toBe(403);
    expect((await ask({ ttlSeconds: 86_401 })).status).toBe(422);
    const before = Date.now();
    const { body } = await ask({});
    expect(body.kubeconfig).toMatch(/^kubeconfig of ready for token:operator-/);
    expect(new Date(body.expiresAt).getTime() - before).toBeGreaterThan(3_500_000);
    const audit = await api.sql.query(
      `SELECT actor, detail FROM audit_events WHERE action = 'kubeconfig.create'`,
    );
    expect(audit.rows).toEqual([
      {
        actor: expect.stringMatching(/^token:operator-/),
        detail: { ttlSeconds: 3600, groups: ['system:masters'], bypass: 'bindings-missing', revocable: true },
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
      expect(audit.rows[0].detail).toEqual({
        ttlSeconds: 3600,
        groups: [group],
        bypass,
        revocable: !breakGlass,
      });
    },
  );

  test('a token with 10 minutes left that asks for a 24-hour kubeconfig gets a certificate that ends with the token', async () => {
    const app = await startApi(api.database, {}, { signsKubeconfigs: true });
    try {
      await sync(managed('signed'));
      await api.sql.query(`UPDATE clusters SET bootstrapped_at = now() WHERE name = 'signed'`);
      await app.get(ClusterSecrets).ensure((await get('clusters/signed')).body.id, '1.8.2');
      const ends = new Date(Date.now() + 600_000);
      const response = await app.inject({
        method: 'POST',
        url: '/api/v1/tenants/acme/clusters/signed/kubeconfig',
        headers: { authorization: `Bearer ${await api.token('acme', 'operator', ends)}` },
        payload: { ttlSeconds: 86_400 },
      });
      const { kubeconfig, expiresAt } = response.json<{ kubeconfig: string; expiresAt: string }>();
      const encoded = parse(kubeconfig).users[0].user['client-certificate-data'] as string;
      const { validTo } = new X509Certificate(Buffer.from(encoded, 'base64'));
      expect(Math.abs(Date.parse(validTo) - ends.getTime())).toBeLessThan(60_000);
      expect(Math.abs(Date.parse(validTo) - Date.parse(expiresAt))).toBeLessThan(1000);
    } finally {
      await app.get(Lifecycle).stop();
      await app.close();
    }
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
});
