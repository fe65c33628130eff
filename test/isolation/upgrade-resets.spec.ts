/** The job that sets the platform's Talos upgrades back, with two tenants that use the same cluster name. */
import { UpgradeResets } from '../../src/modules/maintenance/upgrade-resets';
import { createTestApi, managedTemplate, TENANTS, type TestApi } from '../support/api';

const RUNNING = '1.8.1';
const WANTED = '1.8.2';
let api: TestApi;

/** Both clusters have an aborted upgrade. The platform began only that of acme. */
beforeAll(async () => {
  api = await createTestApi();
  for (const tenant of TENANTS) {
    await api.send('POST', `tenants/${tenant}/templates:sync`, {
      token: await api.token(tenant, 'admin'),
      body: { template: managedTemplate('shop') },
    });
  }
  const at = new Date().toISOString();
  const stopped = {
    type: 'TalosUpToDate',
    status: 'False',
    reason: 'Aborted',
    message: '',
    lastTransitionTime: at,
  };
  const abort = {
    kind: 'aborted',
    by: 'token:admin',
    at,
    reason: 'sale',
    talosVersion: WANTED,
    allowsReboots: true,
  };
  await api.sql.query(
    `UPDATE clusters SET bootstrapped_at = now(), takes_back_since = now(), observed_generation = generation,
       created_with_talos = $3, conditions = $1, upgrade_hold = $2::jsonb || '{"kubernetesVersion": ""}'`,
    [JSON.stringify([stopped]), abort, RUNNING],
  );
  await api.sql.query(
    `INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint,
                           cluster_id, machine_set_id, hostname, config_hash, config_applied_at, facts_at, facts)
     SELECT s.id, p.tenant_id, p.id, s.id, 'a:1', 'a:2', s.cluster_id, s.id, 'shop-cp', 'hash', now(), now(), $1
     FROM machine_sets s, providers p`,
    [{ contact: 'configured', talosVersion: RUNNING }],
  );
  await api.sql.query('UPDATE clusters SET maintenance = $2 WHERE tenant_id = $1', [
    api.tenantIds.acme,
    { upgradedFrom: { talosVersion: [RUNNING] } },
  ]);
});
afterAll(() => api.close());

test("it changes only the cluster that the platform upgraded, and only that tenant's records name it", async () => {
  await api.app.get(UpgradeResets).run();
  const { rows } = await api.sql.query(`
    SELECT t.name, c.spec ->> 'talosVersion' AS talos,
           (SELECT count(*)::int FROM events e WHERE e.tenant_id = t.id AND reason = 'UpgradeTakenBack') AS events,
           (SELECT count(*)::int FROM audit_events a WHERE a.tenant_id = t.id AND action = 'cluster.update') AS audited
    FROM clusters c JOIN tenants t ON t.id = c.tenant_id ORDER BY t.name`);
  expect(rows).toEqual([
    { name: 'acme', talos: RUNNING, events: 1, audited: 1 },
    { name: 'globex', talos: WANTED, events: 0, audited: 0 },
  ]);
});
