/** The circuit breaker in PostgreSQL and over REST. */
import { BreakerRepository } from '../../src/modules/remediation/breaker.repository';
import { createTestApi, HIDDEN_PROVIDER, type TestApi } from '../support/api';
import { failingMachinesSql } from '../support/failing-machines';

let api: TestApi;
beforeAll(async () => {
  api = await createTestApi();
  await api.sql.query(failingMachinesSql(4));
});
afterAll(() => api.close());

const refresh = () => api.app.get(BreakerRepository).refresh(new Date());

const JUST_BEFORE = `now() - interval '70 seconds'`;

test.each([
  ['just got a config', `UPDATE machines SET config_applied_at = ${JUST_BEFORE}`],
  ['were just rebooted by a repair', `UPDATE machines SET repair = jsonb_build_object('at', ${JUST_BEFORE})`],
  ['did not return from an upgrade', `UPDATE machines SET upgrade = '{"failure": "UpgradeTimedOut"}'`],
  [
    'are being restored',
    `INSERT INTO clusters (id, tenant_id, name, spec, template_text, managed, created_with_talos, endpoint_host, restore)
     SELECT cluster_id, tenant_id, provider_machine_ref, '{}', '', true, '1.13.9', provider_machine_ref, '{}' FROM machines`,
  ],
])('unreachable machines that %s open no breaker', async (_, change) => {
  await api.sql.query(change);
  await refresh();
  const open = await api.app.get(BreakerRepository).listOpen();
  await api.sql.query(
    'DELETE FROM clusters; UPDATE machines SET config_applied_at = NULL, repair = NULL, upgrade = NULL',
  );
  expect(open).toEqual([]);
});

test.each([
  { tenants: 1, scopes: [] },
  { tenants: 3, scopes: ['provider platform/rack'] },
])('failing offered workers of $tenants tenants open the breakers $scopes', async ({ tenants, scopes }) => {
  await api.sql.query(
    `INSERT INTO machine_classes (id, tenant_id, name, provider_id, shape, default_quota)
     SELECT id, tenant_id, 'small', id, '{}', 1 FROM providers WHERE name = 'rack';
     INSERT INTO tenants (id, name, display_name) SELECT id, name, name FROM machine_requests ON CONFLICT DO NOTHING;
     INSERT INTO clusters (id, tenant_id, name, spec, template_text, created_with_talos, endpoint_host)
     SELECT cluster_id, ${tenants === 1 ? `CASE name WHEN 'rack-1' THEN id ELSE '${api.tenantIds.acme}' END` : 'id'}, name, '{}', '', '1.13.9', name FROM machine_requests;
     UPDATE machines SET history = history - 'outages' WHERE provider_machine_ref = 'rack-1'`,
  );
  await refresh();
  const open = await api.app.get(BreakerRepository).listOpen();
  await api.sql.query(
    `DELETE FROM clusters; DELETE FROM machine_classes; DELETE FROM remediation_breakers;
     UPDATE machines SET history = (SELECT history FROM machines WHERE provider_machine_ref = 'rack-2')`,
  );
  expect(open.map(({ scope }) => scope)).toEqual(scopes);
});

test('workers agree on the open breakers, and only an operator sees and releases them', async () => {
  const operator = await api.token('platform', 'platform-admin');
  const tenant = await api.token('acme', 'admin');
  const list = (token: string) => api.send('GET', 'remediation-breakers', { token });
  const release = (token: string, id?: string) =>
    api.send('POST', 'remediation-breakers:release', { token, body: { reason: 'the rack is lost', id } });

  await Promise.all([refresh(), refresh()]);
  const rack = { scope: 'provider platform/rack', machines: 4, failingMachines: 4, failingClusters: 4 };
  expect((await list(operator)).body).toMatchObject({ breakers: [rack, { scope: 'the installation' }] });
  const covering = async (provider: string): Promise<unknown> =>
    (await api.send('GET', `remediation-breakers?provider=${provider}`, { token: operator })).body.breakers;
  expect(await covering('rack')).toMatchObject([rack, { scope: 'the installation' }]);
  expect(await covering(HIDDEN_PROVIDER)).toMatchObject([{ scope: 'the installation' }]);
  expect([(await list(tenant)).status, (await release(tenant)).status]).toEqual([403, 403]);

  expect((await release(operator, 'installation')).body).toMatchObject({
    breakers: [{ id: 'installation' }],
  });
  expect((await release(operator)).body).toMatchObject({ breakers: [rack] });
  await refresh();
  expect((await list(operator)).body).toEqual({ breakers: [] });
  const audited = await api.sql.query(
    `SELECT 1 FROM audit_events WHERE action = 'remediation-breaker.release' AND outcome = 'allowed'`,
  );
  expect(audited.rowCount).toBe(2);
});
