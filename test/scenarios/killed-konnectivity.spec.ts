/** The rollout of the newest platform revision, while one tenant's konnectivity servers are killed again and again. */
import { FleetUpgradeWorkerModule } from '../../src/app/fleet-upgrade-worker.module';
import { ClientIdentities } from '../../src/infrastructure/talos/connection/client-identities';
import { GrpcTalosMachines } from '../../src/infrastructure/talos/grpc-talos-machines';
import { newId } from '../../src/platform/ids';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

jest.setTimeout(3 * LIMIT_MS);

let world: ClusterFixture;
let killed: string;
let other: string;
const talos = new GrpcTalosMachines({ identities: new ClientIdentities(() => new Date()) });

const rows = async (text: string, ...values: unknown[]): Promise<object[]> =>
  (await world.sql.query<object>(text, values)).rows;

const boots = (): Promise<object[]> =>
  rows(`SELECT hostname, facts ->> 'bootId' AS boot FROM machines ORDER BY 1`);

async function targetsOf(id: string) {
  const hostnames = await world.machines(id);
  const secrets = await world.secrets(id);
  return world.cloud
    .list()
    .filter(({ ref }) => hostnames.includes(ref))
    .map(({ talosEndpoint, kubernetesEndpoint }) => ({
      talosEndpoint,
      kubernetesEndpoint,
      role: 'control-plane' as const,
      secrets,
    }));
}

/** Whether each of the four machines has the server of that version. */
async function haveServer(version: string): Promise<boolean> {
  const targets = [...(await targetsOf(killed)), ...(await targetsOf(other))];
  const configs = await Promise.all(targets.map((target) => talos.readConfig(target)));
  return configs.filter((config) => config.includes(`proxy-server:${version}`)).length === 4;
}

async function kill(): Promise<void> {
  for (const hostname of await world.machines(killed)) {
    await world.cloud.setFault(hostname, { kind: 'kill-konnectivity' });
  }
}

async function createAtRevision4(name: string, size: string, replicas: number): Promise<string> {
  const id = await world.create(name, size, replicas);
  await world.sql.query(
    `UPDATE clusters SET spec = jsonb_set(spec, '{features,konnectivity}', 'true') WHERE id = $1`,
    [id],
  );
  await eventually('created', async () => (await world.operation(id, 'create')) === 'Succeeded', LIMIT_MS);
  await world.sql.query(
    `INSERT INTO platform_configs (id, tenant_id, revision, wanted_at)
     SELECT '4-none', tenant_id, 4, wanted_at FROM platform_configs WHERE id = 'initial' ON CONFLICT DO NOTHING`,
  );
  await world.sql.query(`UPDATE clusters SET platform_config_id = '4-none' WHERE id = $1`, [id]);
  await world.hint(id);
  return id;
}

beforeAll(async () => {
  world = await ClusterFixture.start({ PATCH_UPGRADE_SOAK_SECONDS: '1' });
  killed = await createAtRevision4('killed', 'm', 3);
  world.tenantId = newId();
  await world.sql.query(
    `INSERT INTO tenants (id, name, display_name, kind) VALUES ($1, 'globex', 'Globex', 'tenant')`,
    [world.tenantId],
  );
  other = await createAtRevision4('other', 's', 1);
  await eventually('revision 4', () => haveServer('v0.36.0'), LIMIT_MS);
});
afterAll(async () => {
  talos.close();
  await world.stop();
});

test('the kills start no repair, are not taken for an overload, and do not halt the rollout', async () => {
  const booted = await boots();
  await kill();
  await world.restartWorker(kill, FleetUpgradeWorkerModule);
  await eventually(
    'the rollout ends',
    async () => {
      await kill();
      return (await rows(`SELECT FROM fleet_upgrades WHERE state <> 'Running'`)).length > 0;
    },
    LIMIT_MS,
  );

  expect(await rows('SELECT state FROM fleet_upgrades')).toEqual([{ state: 'Succeeded' }]);
  expect(await rows('SELECT name, state FROM fleet_upgrade_clusters ORDER BY 1')).toEqual([
    { name: 'acme/killed', state: 'Done' },
    { name: 'globex/other', state: 'Done' },
  ]);
  expect(await haveServer('v0.37.3')).toBe(true);
  expect(await boots()).toEqual(booted);
  expect(await world.state(killed)).toBe('Ready');
  expect(new Set(await world.disruptions(killed))).toEqual(new Set(['ApplyConfig']));
  expect(await rows(`SELECT cluster_id AS id FROM machines WHERE history ? 'konnectivityKilledAt'`)).toEqual([
    { id: killed },
    { id: killed },
    { id: killed },
  ]);
  const reached = `SELECT c.name FROM clusters c JOIN fleet_upgrade_clusters m ON m.cluster_id = c.id
    WHERE (c.verdict #>> '{configWait,until}')::timestamptz BETWEEN m.begun_at AND m.ended_at ORDER BY 1`;
  expect(await rows(reached)).toEqual([{ name: 'killed' }, { name: 'other' }]);
  // The reconciler reads the kernel log only while an API server is down.
  for (const target of await targetsOf(killed)) {
    const facts = await talos.probe({ ...target, watchesMemory: true });
    expect([facts.memoryRatio, facts.apiServerKills]).toEqual([expect.any(Number), undefined]);
  }
});
