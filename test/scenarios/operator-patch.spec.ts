/** MANAGED_CONFIG_PATCH on a running cluster. */
import { FleetUpgradeWorkerModule } from '../../src/app/fleet-upgrade-worker.module';
import { GrpcTalosMachines } from '../../src/infrastructure/talos/grpc-talos-machines';
import { ClientIdentities } from '../../src/infrastructure/talos/connection/client-identities';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

const MIRROR = 'cache.platform.test';
const PATCH = `machine: {registries: {mirrors: {registry.k8s.io: {endpoints: ["https://${MIRROR}:5000"]}}}}`;

let world: ClusterFixture;
let id: string;
const talos = new GrpcTalosMachines({ identities: new ClientIdentities(() => new Date()) });
const succeeds = (kind: string): Promise<unknown> =>
  eventually(kind, async () => (await world.operation(id, kind)) === 'Succeeded', LIMIT_MS);

beforeAll(async () => {
  world = await ClusterFixture.start();
  id = await world.create('mirrored', 's', 1);
  await world.addWorker(id, 'spare');
  await succeeds('create');
}, LIMIT_MS);
afterAll(async () => {
  talos.close();
  await world.stop();
}, LIMIT_MS);

async function rollOut(patch: string, state: string): Promise<void> {
  world.env = { ...world.env, MANAGED_CONFIG_PATCH: patch };
  await world.restartWorker(undefined, FleetUpgradeWorkerModule);
  await eventually(
    `a rollout that is ${state}`,
    async () =>
      (await world.sql.query('SELECT FROM fleet_upgrades WHERE state = $1', [state])).rowCount === 1,
    LIMIT_MS,
  );
}

test(
  'a patch that crashes the API server halts its rollout, and the cluster is up to date without it',
  async () => {
    await rollOut('cluster: {apiServer: {extraArgs: {feature-gates: NoSuchGate=true}}}', 'Halted');
    const upToDate = JSON.stringify([{ type: 'ConfigUpToDate', status: 'True' }]);
    await eventually(
      'the previous config',
      async () =>
        (await world.sql.query(`SELECT FROM clusters WHERE state = 'Ready' AND conditions @> $1`, [upToDate]))
          .rowCount === 1,
      LIMIT_MS,
    );
  },
  LIMIT_MS,
);

test(
  'a corrected patch is rolled out to the control plane, and not to workers',
  async () => {
    await rollOut(PATCH, 'Succeeded');
    const secrets = await world.secrets(id);
    const patched = world.cloud.list().map(async ({ ref, talosEndpoint, kubernetesEndpoint }) => {
      const role = ref.includes('spare') ? 'worker' : 'control-plane';
      const config = await talos.readConfig({ talosEndpoint, kubernetesEndpoint, role, secrets });
      return [role, config.includes(MIRROR)];
    });
    expect(Object.fromEntries(await Promise.all(patched))).toEqual({ 'control-plane': true, worker: false });
    expect(await world.disruptions(id)).toContain('ApplyConfig');
  },
  LIMIT_MS,
);

test(
  'a failed image pull does not show the tenant the mirror',
  async () => {
    await world.upgrade(id, { kubernetesVersion: '1.36.30' }, 'upgrade-kubernetes');
    await world.waiveBackup(id);
    await eventually(
      'the failure',
      async () => (await world.explain(id)).includes('cannot be pulled'),
      LIMIT_MS,
    );
    const { rows } = await world.sql.query(
      'SELECT to_jsonb(e) FROM events e UNION ALL SELECT to_jsonb(o) FROM operations o',
    );
    const shown = (await world.explain(id)) + JSON.stringify(rows);
    expect(shown).toContain('HEAD request to (hidden)');
    expect(shown).not.toContain(MIRROR);
  },
  LIMIT_MS,
);
