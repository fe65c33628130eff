/** What a new cluster takes from the installation's profile and settings. */
import { createTestApi, managedTemplate } from '../support/api';

const LINK_URL = 'https://link.example.com';

test.each([
  [null, {}, { hidden: false, konnectivity: false }],
  [null, { LINK_URL }, { hidden: false, konnectivity: true }],
  ['basic', { CONTROL_PLANE_NODES: 'hidden' }, { hidden: true, konnectivity: false }],
  ['production', { CONTROL_PLANE_NODES: '' }, { hidden: true, konnectivity: true }],
  ['production', { CONTROL_PLANE_NODES: 'registered' }, { hidden: false, konnectivity: true }],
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
