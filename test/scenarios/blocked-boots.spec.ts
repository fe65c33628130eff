/** Workers whose extension service never starts, or whose volume cannot be created. */
import type { MachineFacts } from '../../src/domain/machines/machine-facts';
import { A_SPEC } from '../support/a-cluster';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

let world: ClusterFixture;
let id: string;
let setId: string;
beforeAll(async () => {
  world = await ClusterFixture.start();
}, LIMIT_MS);
afterAll(() => world.stop(), LIMIT_MS);

const TAILSCALE = ['siderolabs/tailscale'];
const CONFIG = '{apiVersion: v1alpha1, kind: ExtensionServiceConfig, name: tailscale, environment: [A=b]}';
const VOLUME = `{apiVersion: v1alpha1, kind: UserVolumeConfig, name: data, provisioning: {diskSelector: {match: 'disk.serial == "quorate-data"'}, minSize: 1GiB}}`;
const NO_KUBELET = 'machine: {registries: {mirrors: {ghcr.io: {endpoints: [https://mirror.invalid]}}}}';

interface Worker {
  readonly hostname: string;
  readonly facts: Partial<MachineFacts>;
  readonly upgrade: unknown;
}

async function writePool(
  systemExtensions: string[] | undefined,
  patch = '{version: v1alpha1}',
): Promise<void> {
  const pool = { ...A_SPEC.controlPlane, name: 'workers', role: 'worker', systemExtensions };
  await world.sql.query(
    `UPDATE clusters SET spec = jsonb_set(spec, '{workers}', $2), generation = generation + 1 WHERE id = $1`,
    [id, JSON.stringify([pool])],
  );
  await world.patch(id, patch, setId);
  await world.hint(id);
}

/** Writes the pool while no worker process runs, so that its image and its patch change together. */
const setPool = (...pool: Parameters<typeof writePool>): Promise<void> =>
  world.restartWorker(() => writePool(...pool));

async function createWith(name: string, extensions: string[] | undefined, patch?: string): Promise<void> {
  id = await world.create(name, 's', 1, 0, undefined, { talosVersion: '1.13.9' });
  await eventually('the control plane', async () => (await world.state(id)) === 'Ready', LIMIT_MS);
  await world.restartWorker(async () => {
    setId = await world.addWorker(id, 'workers');
    await writePool(extensions, patch);
  });
}

async function workerThat(what: string, is: (worker: Worker) => boolean): Promise<Worker> {
  const text = 'SELECT hostname, facts, upgrade FROM machines WHERE machine_set_id = $1 AND gone_at IS NULL';
  const find = async (): Promise<Worker | undefined> =>
    (await world.sql.query<Worker>(text, [setId])).rows.find(is);
  let found: Worker | undefined;
  await eventually(
    `a worker that ${what}`,
    async () => (found = await find()) !== undefined,
    LIMIT_MS / 2,
  ).catch(async (error: unknown) => {
    throw new Error(`${String(error)}: ${await world.explain(id)}`);
  });
  return found!;
}

const waits = ({ facts }: Worker): boolean => facts.waitingServices !== undefined && facts.nodeReady === true;
const runs = ({ facts, upgrade }: Worker): boolean =>
  facts.stage === 'running' && facts.ready === true && upgrade === null;

/** Moves all that is known about the cluster and its workers an hour into the past, as if they had waited that long. */
const waitAnHour = (): Promise<void> =>
  world.restartWorker(async () => {
    const earlier = (json: string): string =>
      json.replace(/\d{4}-[\d-]+T[\d:.]+Z/g, (time) => new Date(Date.parse(time) - 3_600_000).toISOString());
    const { rows } = await world.sql.query(
      'SELECT id, history::text FROM machines WHERE machine_set_id = $1',
      [setId],
    );
    for (const { id: machineId, history } of rows as { id: string; history: string }[]) {
      await world.sql.query(
        `UPDATE machines SET history = $2, config_applied_at = config_applied_at - interval '1 hour' WHERE id = $1`,
        [machineId, earlier(history)],
      );
    }
    const stored = await world.sql.query('SELECT conditions::text FROM clusters WHERE id = $1', [id]);
    await world.sql.query('UPDATE clusters SET conditions = $2 WHERE id = $1', [
      id,
      earlier(stored.rows[0].conditions),
    ]);
    await world.hint(id);
  });

const configIsVerified = (): Promise<unknown> =>
  eventually(
    'a verified config',
    async () => {
      const text =
        'SELECT FROM clusters WHERE id = $1 AND observed_generation = generation AND conditions @> $2';
      const upToDate = JSON.stringify([{ type: 'ConfigUpToDate', status: 'True' }]);
      return (await world.sql.query(text, [id, upToDate])).rowCount === 1;
    },
    LIMIT_MS / 2,
  );

const explains = (text: string): Promise<unknown> =>
  eventually(text, async () => (await world.explain(id)).includes(text), LIMIT_MS / 2);

test(
  'a new worker that lacks its ExtensionServiceConfig outlasts the startup limit, and then takes the config',
  async () => {
    await createWith('waits', TAILSCALE, VOLUME);
    const { hostname, facts } = await workerThat('waits', waits);
    expect(facts).toMatchObject({
      stage: 'booting',
      waitingServices: [{ id: 'ext-tailscale', message: 'Waiting for extension service config' }],
      failedVolumes: [{ id: 'u-data', message: 'no disks matched selector for volume' }],
    });
    await waitAnHour();
    await explains('would wait too');
    await setPool(TAILSCALE, CONFIG);
    const corrected = await workerThat('runs', runs);
    expect([corrected.hostname, corrected.facts.failedVolumes]).toEqual([hostname, undefined]);
    expect(await world.stepsOn(hostname)).not.toContain('Remediate');
  },
  2 * LIMIT_MS,
);

test(
  'a new worker that never booted its extension gets the plain image when the template drops it',
  async () => {
    await createWith('drops', TAILSCALE);
    const { hostname } = await workerThat('waits', waits);
    await setPool(undefined);
    const plain = await workerThat('runs', runs);
    expect(plain.hostname).toBe(hostname);
    expect(world.cloud.imageFactory.extensionsOf(plain.facts.schematicId ?? '') ?? []).toEqual([]);
  },
  2 * LIMIT_MS,
);

test(
  'a running worker gives up an extension when the template is reverted, and takes it together with its config',
  async () => {
    await createWith('reverts', undefined);
    const { hostname, facts } = await workerThat('runs', runs);
    await setPool(TAILSCALE);
    await workerThat('waits', waits);
    await setPool(undefined);
    const reverted = await workerThat('runs again', runs);
    expect(world.cloud.imageFactory.extensionsOf(reverted.facts.schematicId ?? '') ?? []).toEqual([]);
    // A config that is still being verified would hold the next one back for two minutes.
    await configIsVerified();
    await setPool(TAILSCALE, CONFIG);
    const upgraded = await workerThat(
      'runs the service',
      (one) => runs(one) && 'ext-tailscale' in (one.facts.services ?? {}),
    );
    expect([upgraded.hostname, upgraded.facts.uuid]).toEqual([hostname, facts.uuid]);
  },
  2 * LIMIT_MS,
);

test(
  'a new worker with that extension and a kubelet that does not start is replaced',
  async () => {
    await createWith('broken', TAILSCALE, NO_KUBELET);
    const { hostname } = await workerThat('waits', ({ facts }) => facts.waitingServices !== undefined);
    await waitAnHour();
    await workerThat('replaces it', (one) => one.hostname !== hostname);
    expect(await world.stepsOn(hostname)).toContain('Remediate');
  },
  2 * LIMIT_MS,
);
