/** What Talos 1.14 adds: default documents for new clusters, and system volumes on dedicated partitions. */
import { newId } from '../../src/platform/ids';
import { createTestApi } from '../support/api';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

test('only a cluster created with 1.14 gets its default documents, and later syncs keep them', async () => {
  const api = await createTestApi();
  try {
    const token = await api.token('acme', 'operator');
    const syncs = [
      ['new', '1.14.0', 'm'],
      ['new', '1.14.0', 'l'],
      ['upgraded', '1.13.9', 'm'],
      ['upgraded', '1.14.0', 'm'],
    ];
    for (const [name, talos, size] of syncs) {
      const template = `kind: Cluster\nname: ${name}\nkubernetes: {version: v1.36.3}\ntalos: {version: v${talos}}\n---\nkind: ControlPlane\nmanaged: {enabled: true, size: ${size}}\n`;
      const response = await api.send('POST', 'tenants/acme/templates:sync?accept=minor', {
        token,
        body: { template },
      });
      expect(response).toMatchObject({ status: 202 });
    }
    const { rows } = await api.sql.query(
      'SELECT c.name, p.content FROM config_patches p JOIN clusters c ON c.id = p.cluster_id',
    );
    expect(rows).toEqual([{ name: 'new', content: expect.stringContaining('SecurityProfileConfig') }]);
  } finally {
    await api.close();
  }
});

test(
  'a restore wipes etcd on a dedicated partition',
  async () => {
    const world = await ClusterFixture.start();
    try {
      const id = await world.create('volumes', 's', 1, 3600, undefined, { talosVersion: '1.14.0' });
      await world.sql.query(
        `INSERT INTO config_patches (id, tenant_id, cluster_id, name, weight, origin, content)
         SELECT $2, tenant_id, id, 'etcd-volume', 100, 'tenant', $3 FROM clusters WHERE id = $1`,
        [
          id,
          newId(),
          'apiVersion: v1alpha1\nkind: VolumeConfig\nname: ETCD\nprovisioning: {maxSize: 2GiB}\n',
        ],
      );
      const first = async (query: string): Promise<string | false> =>
        (await world.sql.query<{ id: string }>(query)).rows[0]?.id ?? false;
      await eventually('Ready', async () => (await world.state(id)) === 'Ready', LIMIT_MS);
      const backup = await world.backUp(id);
      const namespaces = async (): Promise<string> =>
        JSON.stringify(await world.kubernetes(id, '/api/v1/namespaces'));
      await world.kubernetes(id, '/api/v1/namespaces/default', {
        metadata: { labels: { written: 'after-backup' } },
      });
      expect(await namespaces()).toContain('after-backup');

      await world.restore(id, backup);
      await eventually(
        'the restore',
        () => first(`SELECT id FROM clusters WHERE restore IS NULL AND state = 'Ready'`),
        LIMIT_MS,
      );
      expect(await namespaces()).not.toContain('after-backup');
    } finally {
      await world.stop();
    }
  },
  3 * LIMIT_MS,
);

test(
  'a cluster with node-cidr-mask-size and without a CNI keeps its controller manager through the upgrade to 1.14',
  async () => {
    const world = await ClusterFixture.start();
    try {
      const id = await world.create('mask', 's', 1);
      await world.patch(
        id,
        'cluster: {controllerManager: {extraArgs: {node-cidr-mask-size: "25"}}, proxy: {disabled: true}, network: {cni: {name: none}}}',
      );
      await eventually('Ready', async () => (await world.operation(id, 'create')) === 'Succeeded', LIMIT_MS);
      const workloads = await Promise.all(
        ['/api/v1/pods', '/apis/apps/v1/daemonsets'].map((path) => world.kubernetes(id, path)),
      );
      expect(JSON.stringify(workloads)).toContain('coredns');
      expect(JSON.stringify(workloads)).not.toMatch(/flannel|kube-proxy/);

      await world.upgrade(id, { talosVersion: '1.14.7' }, 'upgrade');
      await world.waiveBackup(id);
      await eventually(
        'the upgrade',
        async () => (await world.operation(id, 'upgrade')) === 'Succeeded',
        LIMIT_MS,
      );
      const { rows } = await world.sql.query<{ type: string }>(
        `SELECT type FROM step_journal WHERE type IN ('ApplyConfig', 'UpgradeTalos') ORDER BY started_at`,
      );
      // The machine gets the form that 1.14 needs before its upgrade, and the config of 1.14 after it.
      expect(rows.map(({ type }) => type)).toEqual([
        'ApplyConfig',
        'ApplyConfig',
        'UpgradeTalos',
        'ApplyConfig',
      ]);
    } finally {
      await world.stop();
    }
  },
  3 * LIMIT_MS,
);
