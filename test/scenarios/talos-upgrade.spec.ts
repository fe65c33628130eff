/** Tests a Talos upgrade of three machines: one is down at a time, and a rollback halts the upgrade. */
import { ApplyConfigurationRequest_Mode as Mode } from '../../src/generated/proto/talos/machine/machine';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';
import { recordReboots } from '../support/record-reboots';
import { TalosCaller } from '../support/simulated-cloud';

let world: ClusterFixture;
beforeAll(async () => {
  world = await ClusterFixture.start();
}, LIMIT_MS);
afterAll(() => world.stop(), LIMIT_MS);

/** These versions cross the config layout change of Talos 1.12. */
const OLD = { talosVersion: '1.11.6', kubernetesVersion: '1.34.0' };
const NEW = '1.12.11';
/** These versions have the newer upgrade service, which does not drain, check etcd or reboot by itself. */
const SERVED = { talosVersion: '1.13.8', kubernetesVersion: '1.35.4' };

const COREDNS = '/apis/apps/v1/namespaces/kube-system/deployments/coredns';
const COREFILE = '/api/v1/namespaces/kube-system/configmaps/coredns';

const versionsOf = async (id: string): Promise<string[]> => {
  const { rows } = await world.sql.query<{ version: string }>(
    `SELECT facts ->> 'talosVersion' AS version FROM machines WHERE cluster_id = $1`,
    [id],
  );
  return rows.map(({ version }) => version);
};

const upgradeOf = async (id: string): Promise<unknown> => {
  const { rows } = await world.sql.query<{ state: string; code: string | null }>(
    `SELECT state, error ->> 'code' AS code FROM operations WHERE cluster_id = $1 AND kind = 'upgrade'`,
    [id],
  );
  return rows[0];
};

const TUNING = /^ +(shutdown-watch-termination-grace-period|GOMEMLIMIT|httpCheckFrequency): .*\n/gm;

const machinesOf = (cluster: string): ReturnType<ClusterFixture['cloud']['list']> =>
  world.cloud.list('lab').filter(({ hostname }) => hostname.startsWith(cluster));

const tuningOf = (cluster: string): (number | undefined)[] =>
  machinesOf(cluster).map(({ ref }) => world.cloud.files.readConfig(ref)?.match(TUNING)?.length);

/** Gives the machines the config of release 0.6.0, which has the same hash. */
async function removeTuning(id: string, cluster: string): Promise<void> {
  for (const machine of machinesOf(cluster)) {
    const talos = await TalosCaller.secure(machine, await world.secrets(id));
    const tuned = world.cloud.files.readConfig(machine.ref) ?? '';
    await talos.apply(tuned.replace(TUNING, ''), { mode: Mode.NO_REBOOT });
    talos.close();
  }
}

test(
  "Talos is upgraded one machine at a time, and CoreDNS follows with the tenant's changes kept",
  async () => {
    const id = await world.create('upgraded', 'm', 3, 0, undefined, OLD);
    await eventually('Ready', async () => (await world.state(id)) === 'Ready', LIMIT_MS);
    expect(await versionsOf(id)).toEqual(Array(3).fill(OLD.talosVersion));
    await world.kubernetes(id, `${COREDNS}?fieldManager=kubectl`, { spec: { replicas: 5 } });
    await world.kubernetes(id, `${COREFILE}?fieldManager=kubectl`, { data: { Corefile: 'mine' } });
    expect(await world.stepsOn('upgraded')).not.toContain('SyncBootstrapManifests');
    const hostnames = machinesOf('upgraded').map(({ hostname }) => hostname);
    const reboots = await recordReboots(world.sql, id);
    await world.upgrade(id, { talosVersion: NEW }, 'upgrade');
    await eventually(
      'upgraded',
      async () => (await world.operation(id, 'upgrade')) === 'Succeeded',
      LIMIT_MS,
    );
    expect(await versionsOf(id)).toEqual([NEW, NEW, NEW]);
    expect(await reboots()).toEqual(hostnames.sort().map((hostname) => ({ hostname, rebooting: 1 })));
    expect(await world.state(id)).toBe('Ready');
    const kept = world.cloud
      .list('lab')
      .filter(({ hostname }) => hostname.startsWith('upgraded'))
      .map(({ talosVersion }) => talosVersion);
    expect(new Set(kept)).toEqual(new Set([NEW]));
    // CoreDNS is upgraded with Talos, and keeps the tenant's changes.
    expect(await world.kubernetes(id, COREDNS)).toMatchObject({
      spec: {
        replicas: 5,
        template: { spec: { containers: [{ image: 'registry.k8s.io/coredns/coredns:v1.12.0' }] } },
      },
    });
    expect(await world.kubernetes(id, COREFILE)).toMatchObject({ data: { Corefile: 'mine' } });
    const [told] = await world.events(id, 'ManifestsSynced');
    expect(told).toContain('Deployment coredns spec.replicas (kubectl)');
  },
  3 * LIMIT_MS,
);

test(
  'machines that release 0.6.0 configured get the defaults of their components with the reboot of a Talos patch',
  async () => {
    const id = await world.create('tuned', 'm', 3, 0, undefined, SERVED);
    await eventually('Ready', async () => (await world.state(id)) === 'Ready', LIMIT_MS);
    expect(tuningOf('tuned')).toEqual([3, 3, 3]);
    await removeTuning(id, 'tuned');
    expect(tuningOf('tuned')).toEqual([undefined, undefined, undefined]);
    await world.upgrade(id, { talosVersion: '1.13.9' }, 'upgrade');
    await eventually(
      'upgraded',
      async () => (await world.operation(id, 'upgrade')) === 'Succeeded',
      LIMIT_MS,
    );
    expect(tuningOf('tuned')).toEqual([3, 3, 3]);
  },
  3 * LIMIT_MS,
);

test(
  'a rolled-back machine halts the upgrade until it is retried',
  async () => {
    const id = await world.create('rolled', 'm', 3, 0, undefined, SERVED);
    await eventually('Ready', async () => (await world.state(id)) === 'Ready', LIMIT_MS);
    const { rows } = await world.sql.query<{ hostname: string }>(
      'SELECT hostname FROM machines WHERE cluster_id = $1',
      [id],
    );
    await Promise.all(rows.map(({ hostname }) => world.cloud.setFault(hostname, { kind: 'roll-back' })));
    await world.upgrade(id, { talosVersion: '1.13.9' }, 'upgrade');
    await eventually(
      'the operation failed',
      async () => ((await upgradeOf(id)) as { state: string }).state === 'Failed',
      LIMIT_MS,
    );
    expect(await upgradeOf(id)).toEqual({ state: 'Failed', code: 'ROLLED_BACK' });
    expect(await versionsOf(id)).toEqual(Array(3).fill(SERVED.talosVersion));
    // No second machine was touched.
    const touched = await world.sql.query(
      `SELECT 1 FROM machines WHERE cluster_id = $1 AND upgrade IS NOT NULL`,
      [id],
    );
    expect(touched.rowCount).toBe(1);

    await Promise.all(rows.map(({ hostname }) => world.cloud.setFault(hostname, { kind: 'none' })));
    await world.sql.query('UPDATE clusters SET upgrade_retried_at = now() WHERE id = $1', [id]);
    await world.operate(id, 'update');
    await eventually(
      'upgraded after all',
      async () => (await versionsOf(id)).every((version) => version === '1.13.9'),
      LIMIT_MS,
    );
  },
  3 * LIMIT_MS,
);
