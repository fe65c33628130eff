/** What a new cluster takes from the installation's profile and settings. */
import { createTestApi, managedTemplate } from '../support/api';

const LINK_URL = 'https://link.example.com';

test.each([
  [null, { CONTROL_PLANE_NODES: '' }, { hidden: true, konnectivity: true }],
  ['basic', { CONTROL_PLANE_NODES: '' }, { hidden: true, konnectivity: true }],
  ['basic', { CONTROL_PLANE_NODES: 'registered' }, { hidden: false, konnectivity: false }],
  ['basic', { CONTROL_PLANE_NODES: 'registered', LINK_URL }, { hidden: true, konnectivity: true }],
  ['production', { CONTROL_PLANE_NODES: 'registered' }, { hidden: true, konnectivity: true }],
])(
  'with the profile %s and the settings %j, a managed cluster gets %j',
  async (profile, settings, expected) => {
    const api = await createTestApi(settings);
    try {
      await api.sql.query(`UPDATE tenants SET profile = $1 WHERE kind = 'platform'`, [profile]);
      const token = await api.token('acme', 'operator');
      await api.send('POST', 'tenants/acme/templates:sync', {
        token,
        body: { template: managedTemplate('a') },
      });
      const { rows } = await api.sql.query(
        'SELECT hidden_nodes AS hidden, konnectivity_default AS konnectivity FROM clusters',
      );
      expect(rows).toEqual([expected]);
    } finally {
      await api.close();
    }
  },
);

test.each([
  [{}, {}, { follows: ['talosVersion', 'kubernetesVersion'], metrics: null, workers: 0 }],
  [{ recommended: true }, {}, { follows: ['talosVersion', 'kubernetesVersion'], metrics: true, workers: 1 }],
  [
    { recommended: true, talosVersion: '1.13.9', workers: 0 },
    { METRICS_SERVER_NOTICE: 'No pods run here.' },
    { follows: ['kubernetesVersion'], metrics: null, workers: 0 },
  ],
])(
  'a cluster that is created with %j and the settings %j, with quota for one worker, has %j',
  async (order, settings, expected) => {
    const api = await createTestApi(settings);
    try {
      const staff = await api.token('platform', 'platform-admin');
      const offer = { name: 'small', provider: 'workers', cpus: 2, memoryBytes: 2 ** 32, diskBytes: 2 ** 35 };
      await api.send('POST', 'tenants/platform/providers', { token: staff, body: { name: 'workers' } });
      await api.send('POST', 'offered-classes', {
        token: staff,
        body: { ...offer, defaultQuota: 1, acceptSharedNetwork: true },
      });
      const token = await api.token('acme', 'operator');
      await api.send('POST', 'tenants/acme/clusters', { token, body: { name: 'shop', ...order } });
      const { rows } = await api.sql.query(`
      SELECT spec -> 'follows' AS follows, spec #> '{features,metricsServer}' AS metrics,
             (SELECT coalesce(sum(replicas), 0)::int FROM machine_sets WHERE role = 'worker') AS workers FROM clusters`);
      expect(rows).toEqual([expected]);
    } finally {
      await api.close();
    }
  },
);
