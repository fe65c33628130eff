/** Node-local DNS in a cluster with konnectivity. */
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

jest.setTimeout(2 * LIMIT_MS);

const DAEMON_SET = '/apis/apps/v1/namespaces/kube-system/daemonsets/coredns-local';
let world: ClusterFixture;

beforeAll(async () => {
  world = await ClusterFixture.start();
});
afterAll(() => world.stop());

test('a deleted DaemonSet is created again, without an update of the other bootstrap manifests', async () => {
  const id = await world.create('shop', 's', 1);
  await world.sql.query(
    `UPDATE clusters SET spec = jsonb_set(spec, '{features,konnectivity}', 'true') WHERE id = $1`,
    [id],
  );
  await world.addWorker(id, 'web');
  const exists = async (): Promise<boolean> => {
    await world.hint(id);
    return (await world.kubernetes(id, DAEMON_SET).catch(() => undefined)) !== undefined;
  };
  await eventually('the DaemonSet exists', exists, LIMIT_MS);
  await world.kubernetes(id, DAEMON_SET, 'DELETE');
  await eventually('the DaemonSet is back', exists, LIMIT_MS);
  const steps = await world.stepsOn('shop');
  expect(steps.filter((step) => /BootstrapManifests|NodeLocalDns/.test(step))).toEqual([
    'SyncBootstrapManifests',
    'RestoreNodeLocalDns',
  ]);
});
