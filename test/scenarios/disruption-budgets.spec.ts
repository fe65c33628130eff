/** A platform patch meets a PodDisruptionBudget on a worker. The tests share one cluster and run in order. */
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

const OLD = '1.13.8';
const NEW = '1.13.9';

let world: ClusterFixture;
let id: string;
let setId: string;
let worker: string;

const select = async (text: string, ...values: unknown[]): Promise<unknown[]> =>
  (await world.sql.query({ text, values, rowMode: 'array' })).rows.flat();
const until = (what: string, probe: () => Promise<boolean>): Promise<unknown> =>
  eventually(what, probe, LIMIT_MS);
const ofWorker = async (column: string): Promise<unknown> =>
  (await select(`SELECT ${column} FROM machines WHERE machine_set_id = $1`, setId))[0];
const has = async (condition: object): Promise<boolean> =>
  (await select('SELECT 1 FROM clusters WHERE conditions @> $1', JSON.stringify([condition]))).length > 0;
const succeeds = (kind: string): Promise<unknown> =>
  until(kind, async () => (await world.operation(id, kind)) === 'Succeeded');
const blockedAt = async (): Promise<unknown> =>
  (await select(`SELECT blocked_drain ->> 'at' FROM clusters`))[0];

async function change(assignment: string, value: unknown): Promise<void> {
  await select(`UPDATE clusters SET ${assignment}`, JSON.stringify(value));
  await world.hint(id);
}

const isDeferred = async (): Promise<boolean> =>
  (await has({ type: 'TalosUpToDate', reason: 'DisruptionBudget' })) && (await ofWorker('drain')) === null;

beforeAll(async () => {
  world = await ClusterFixture.start();
  id = await world.create('guarded', 's', 1, 0, undefined, { talosVersion: OLD });
  setId = await world.addWorker(id, 'db');
  await succeeds('create');
  worker = String(await ofWorker('hostname'));
  const content = `
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: db, namespace: default}
spec: {minAvailable: 1, selector: {matchLabels: {app: db}}}
---
apiVersion: v1
kind: Pod
metadata: {name: db-0, namespace: default, labels: {app: db}}
spec: {nodeName: ${worker}, containers: [{name: db, image: db}]}`;
  await select('UPDATE machine_sets SET drain_timeout_seconds = 1');
  await change(`spec = jsonb_set(spec, '{manifests}', $1)`, [{ name: 'db', mode: 'one-time', content }]);
  await until(
    'the pod',
    async () => (await world.kubernetes(id, '/api/v1/namespaces/default/pods/db-0')) !== undefined,
  );
}, LIMIT_MS);
afterAll(() => world.stop(), LIMIT_MS);

test(
  "the platform's patch leaves the worker running and uncordoned, and names the budget",
  async () => {
    await change('maintenance = $1', { upgradedFrom: { talosVersion: [OLD] }, upgradedAt: new Date() });
    await world.upgrade(id, { talosVersion: NEW }, 'upgrade');
    await world.waiveBackup(id);
    await until('the drain is deferred', isDeferred);
    expect(JSON.stringify(await world.kubernetes(id, `/api/v1/nodes/${worker}`))).not.toContain(
      '"unschedulable":true',
    );
    expect([await ofWorker(`facts ->> 'talosVersion'`), await world.events(id, 'DrainBlocked')]).toEqual([
      OLD,
      [expect.stringContaining('PodDisruptionBudget default/db')],
    ]);
  },
  LIMIT_MS,
);

test(
  'after a platform restore, the cluster with its waiting patch matches its records',
  async () => {
    await until('the manifests', () => has({ type: 'BootstrapManifestsUpToDate', status: 'True' }));
    await change('recovery = $1', { at: new Date(), backupAt: new Date() });
    await until('the comparison', () => has({ type: 'MatchesItsRecords', status: 'True' })).finally(() =>
      select('UPDATE clusters SET recovery = NULL'),
    );
    expect(await ofWorker(`facts ->> 'talosVersion'`)).toBe(OLD);
  },
  LIMIT_MS,
);

test(
  "the tenant's config change reaches the worker meanwhile",
  async () => {
    const before = await ofWorker('config_hash');
    await world.patch(id, 'machine: {nodeLabels: {team: db}}', setId);
    await select(
      'UPDATE clusters SET requested_changes = requested_changes + 1, changes_requested_at = now(), generation = generation + 1',
    );
    await world.operate(id, 'update');
    await succeeds('update');
    expect(await ofWorker('config_hash')).not.toBe(before);
    expect(await ofWorker(`facts ->> 'talosVersion'`)).toBe(OLD);
  },
  LIMIT_MS,
);

test(
  "a second attempt is not announced, and an operator's override finishes the patch",
  async () => {
    const first = await blockedAt();
    await change('maintenance = maintenance || $1', { startedAt: new Date() });
    await until('the second attempt', async () => (await blockedAt()) !== first && isDeferred());
    await change('maintenance = maintenance || $1', {
      startedAt: new Date(),
      budgetsOverriddenAt: new Date(),
    });
    await succeeds('upgrade');
    expect(
      await select(
        `SELECT reason, count FROM events WHERE reason IN ('DrainBlocked', 'DrainGivenUp') ORDER BY 1`,
      ),
    ).toEqual(['DrainBlocked', 1, 'DrainGivenUp', 1]);
    expect(await select('SELECT reached_talos, stuck FROM clusters')).toEqual([NEW, []]);
  },
  LIMIT_MS,
);
