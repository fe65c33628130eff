/** Tests template fields that need work beyond the machine config: images, disks and manifests. */
import { newId } from '../../src/platform/ids';
import { A_SPEC } from '../support/a-cluster';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

let world: ClusterFixture;
beforeAll(async () => {
  world = await ClusterFixture.start();
}, LIMIT_MS);
afterAll(() => world.stop(), LIMIT_MS);

const set = (systemExtensions: readonly string[], kernelArgs: readonly string[] = []) => [
  { ...A_SPEC.controlPlane, name: 'gpu', role: 'worker', systemExtensions, kernelArgs },
];

const write = (id: string, workers: unknown): Promise<unknown> =>
  world.sql.query(
    `UPDATE clusters SET generation = generation + 1, spec = jsonb_set(spec, '{workers}', $2) WHERE id = $1`,
    [id, JSON.stringify(workers)],
  );

test(
  'a worker is created with its extensions, and upgraded when they change',
  async () => {
    const id = await world.create('images', 's', 1);
    await write(id, set(['siderolabs/iscsi-tools']));
    await world.sql.query(
      `INSERT INTO machine_sets (id, tenant_id, cluster_id, name, role, source_kind, source, replicas)
       SELECT $2, tenant_id, id, 'gpu', 'worker', 'managed', '{"kind":"managed","provider":"default","size":"s"}', 1 FROM clusters WHERE id = $1`,
      [id, newId()],
    );
    const worker = () => world.cloud.list('lab').find(({ hostname }) => hostname.includes('-gpu-'));
    const runs = async (what: string, extensions: readonly string[]): Promise<string> => {
      const check = async (): Promise<string | false> => {
        const machine = worker();
        const has = world.cloud.imageFactory.extensionsOf(machine?.schematicId ?? '');
        const isThere = machine?.stage === 'running' && has?.join() === extensions.join();
        return isThere && (await world.state(id)) === 'Ready' && machine.schematicId;
      };
      try {
        return await eventually(what, check, LIMIT_MS);
      } catch (error) {
        throw new Error(`${String(error)}: ${await world.explain(id)}`);
      }
    };
    const first = await runs('it is made with them', ['siderolabs/iscsi-tools']);
    const upgrades = `SELECT count(*)::int AS n FROM step_journal WHERE cluster_id = $1 AND type = 'UpgradeTalos'`;
    const count = async () => (await world.sql.query<{ n: number }>(upgrades, [id])).rows[0]?.n;
    expect(await count()).toBe(0);

    await write(id, set(['siderolabs/zfs'], ['console=ttyS0']));
    await world.resize(id, 's', 1);
    expect(await runs('it has the others', ['siderolabs/zfs'])).not.toBe(first);
    expect(await count()).toBe(1);
    expect(worker()?.talosVersion).toBe(A_SPEC.talosVersion);
    const answers = 'SELECT jsonb_object_keys(schematics) FROM clusters WHERE id = $1';
    // The current schematic and the plain one.
    expect((await world.sql.query(answers, [id])).rows).toHaveLength(2);

    const { machineId, ref } = worker() ?? {};
    const machine = { machineId, installDiskSelector: 'disk.size <= 10u * GB', patches: [], locked: false };
    await world.sql.query(`UPDATE clusters SET spec = jsonb_set(spec, '{machines}', $2) WHERE id = $1`, [
      id,
      JSON.stringify([machine]),
    ]);
    await world.resize(id, 's', 1);
    await eventually('its config names the disk that the expression chose', () =>
      Promise.resolve(/disk: \/dev\/vdb/.test(world.cloud.files.readConfig(ref ?? '') ?? '')),
    );
  },
  3 * LIMIT_MS,
);

const config = (name: string, value: string) =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}, namespace: shop}\ndata: {color: ${value}}\n`;
const namespace = 'apiVersion: v1\nkind: Namespace\nmetadata: {name: shop}\n';

test(
  'full manifests are applied, updated and pruned, and one-time manifests are not changed',
  async () => {
    const id = await world.create('manifests', 's', 1);
    const want = async (manifests: unknown): Promise<void> => {
      await world.sql.query(`UPDATE clusters SET spec = jsonb_set(spec, '{manifests}', $2) WHERE id = $1`, [
        id,
        JSON.stringify(manifests),
      ]);
      await world.resize(id, 's', 1);
    };
    const colors = async (): Promise<string[]> => {
      const found = await world.kubernetes(id, '/api/v1/namespaces/shop/configmaps');
      const items = (found?.['items'] ?? []) as { metadata: { name: string }; data: { color: string } }[];
      return items.map(({ metadata, data }) => `${metadata.name} ${data.color}`).sort();
    };
    const become = async (expected: string[]): Promise<void> => {
      try {
        await eventually(expected.join(), async () => (await colors()).join() === expected.join(), LIMIT_MS);
      } catch (error) {
        throw new Error(`${String(error)}: ${(await colors()).join()} ${await world.explain(id)}`);
      }
    };
    const full = (content: string) => ({ name: 'all', mode: 'full', content });
    const once = (content: string) => ({ name: 'once', mode: 'one-time', content });

    await eventually('Ready', async () => (await world.state(id)) === 'Ready', LIMIT_MS);
    await want([
      full(`${config('a', 'red')}---\n${config('b', 'red')}---\n${namespace}`),
      once(`${config('first', 'red')}---\n${config('own', 'red')}`),
    ]);
    await become(['a red', 'b red', 'first red', 'own red']);
    await want([once(config('first', 'blue')), full(`${config('a', 'blue')}---\n${namespace}`)]);
    await become(['a blue', 'first red', 'own red']);
    const kept = { ...once(config('first', 'blue')), mode: 'full' };
    await want([kept, full(`${config('a', 'blue')}---\n${namespace}`)]);
    await become(['a blue', 'first blue', 'own red']);
    // Under another name it is another manifest: what it names was there all the time.
    const identity = async (): Promise<unknown> =>
      (await world.kubernetes(id, '/api/v1/namespaces/shop'))?.['metadata'];
    const before = await identity();
    await want([{ ...full(`${config('a', 'green')}---\n${namespace}`), name: 'renamed' }]);
    await eventually('the former name is forgotten', async () => {
      const { rows } = await world.sql.query(
        `SELECT 1 FROM clusters WHERE id = $1 AND NOT manifests ? 'all'`,
        [id],
      );
      return rows.length === 1;
    });
    expect(await identity()).toMatchObject({ uid: (before as { uid: string }).uid });
    expect(await colors()).toEqual(['a green', 'own red']);
    await want([
      full(`${namespace}---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: No, namespace: shop}\n`),
    ]);
    await eventually('the refusal is told', async () => {
      const { rows } = await world.sql.query<{ error: { code: string } | null }>(
        'SELECT error FROM operations WHERE cluster_id = $1 ORDER BY created_at DESC LIMIT 1',
        [id],
      );
      return rows[0]?.error?.code === 'MANIFEST_REFUSED';
    });
    await want([]);
    await eventually('nothing is kept of them', async () => {
      const { rows } = await world.sql.query(
        `SELECT 1 FROM clusters WHERE id = $1 AND manifests - 'quorate:access' - 'quorate:issuer' = $2`,
        [id, {}],
      );
      return rows.length === 1;
    });
  },
  3 * LIMIT_MS,
);
