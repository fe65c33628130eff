/** The stages, in order. Each checks Quorate's result against Kubernetes or Talos. */
import assert from 'node:assert/strict';
import type { Backup, Cluster, Operation } from '../../src/cli/api/api-types';
import { identifyMachine } from './machines';
import type { Stage } from './run-stages';
import { CLUSTER } from './template';
import type { TestCluster } from './test-cluster';

const SECRETS = '/api/v1/namespaces/default/secrets';
const SECRET_DATA = { value: Buffer.from('talos-test').toString('base64') };
/** Served by default and unused by the cluster: disabling it shows which flags the API server runs with. */
const OPTIONAL_API = 'autoscaling/v1';

export function stagesFor(cluster: TestCluster): Stage[] {
  const stage = (name: string, run: (cluster: TestCluster) => Promise<void>): Stage => ({
    name,
    run: () => {
      cluster.startStage();
      return run(cluster);
    },
  });
  return [
    stage('create', create),
    stage('bad config', badConfig),
    stage('recovery', recovery),
    stage('backup', backup),
    stage('restore', restore),
    { ...stage('delete', remove), runsAfterFailure: () => cluster.created },
  ];
}

async function create(cluster: TestCluster): Promise<void> {
  await cluster.eventually('the machines to appear in the inventory', async () => {
    const { items } = await cluster.get<{ items: unknown[] }>('/machines');
    assert.equal(items.length, cluster.machines.length);
  });
  assertSucceeded(await cluster.sync());
  await waitUntilReady(cluster);
  await writeSecret(cluster, 'after-create');
}

async function badConfig(cluster: TestCluster): Promise<void> {
  const { state, error } = await cluster.sync({ 'feature-gates': 'NoSuchGate=true' });
  assert.equal(state, 'Failed', `The sync of an unknown feature gate ended as ${state}.`);
  assert.match(error?.message ?? '', /NoSuchGate/);
  // The template is still wrong: with one control-plane machine, only a rollback brings the API back.
  await assertSecret(cluster, 'after-create');
}

async function recovery(cluster: TestCluster): Promise<void> {
  const status = async (): Promise<number> =>
    (await cluster.kubernetes('GET', `/apis/${OPTIONAL_API}/horizontalpodautoscalers`)).status;
  assert.equal(await status(), 200, `${OPTIONAL_API} is already disabled.`);
  assertSucceeded(await cluster.sync({ 'runtime-config': `${OPTIONAL_API}=false` }));
  assert.equal(await status(), 404, 'The sync succeeded, but an API server still runs with the old flags.');
  await waitUntilReady(cluster);
}

async function backup(cluster: TestCluster): Promise<void> {
  await writeSecret(cluster, 'before-backup');
  const requestedAt = Date.now();
  await cluster.cli('backup', 'create', CLUSTER, '--wait', '--timeout', `${cluster.options.stageMinutes}m`);
  const { takenAt, verifiedAt, broken } = await newestBackup(cluster);
  assert.ok(Date.parse(takenAt) >= requestedAt, 'No new backup is listed.');
  assert.ok(verifiedAt !== null && broken === null, `The backup is not verified. ${broken ?? ''}`);
}

async function restore(cluster: TestCluster): Promise<void> {
  const { id } = await newestBackup(cluster);
  await writeSecret(cluster, 'after-backup');
  assertSucceeded(await cluster.operate('backup', 'restore', CLUSTER, id, '--reason', 'test', '--yes'));
  await assertSecret(cluster, 'before-backup');
  const { status } = await cluster.kubernetes('GET', `${SECRETS}/after-backup`);
  assert.equal(status, 404, 'A Secret written after the backup survived the restore.');
  await waitUntilReady(cluster);
  await writeSecret(cluster, 'after-restore');
}

async function remove(cluster: TestCluster): Promise<void> {
  assertSucceeded(await cluster.operate('cluster', 'delete', CLUSTER, '--yes'));
  assert.deepEqual((await cluster.get<{ items: Cluster[] }>('/clusters')).items, []);
  for (const { address } of cluster.machines) {
    await cluster.eventually(`${address} to return to maintenance mode`, () => identifyMachine(address));
  }
}

function assertSucceeded({ kind, state, error, message }: Operation): void {
  assert.equal(state, 'Succeeded', `Operation ${kind} ended as ${state}: ${error?.message ?? message}`);
}

interface NodeList {
  readonly items: readonly { status: { conditions: { type: string; status: string }[] } }[];
}

function waitUntilReady(cluster: TestCluster): Promise<void> {
  return cluster.eventually('the cluster and all Nodes to be Ready', async () => {
    assert.equal((await cluster.get<Cluster>(`/clusters/${CLUSTER}`)).state, 'Ready');
    const { items } = (await cluster.kubernetes('GET', '/api/v1/nodes')).body as NodeList;
    const ready = items.map(({ status }) => status.conditions.find(({ type }) => type === 'Ready')?.status);
    assert.deepEqual(
      ready,
      cluster.machines.map(() => 'True'),
    );
  });
}

async function newestBackup(cluster: TestCluster): Promise<Backup> {
  const { items } = await cluster.get<{ items: Backup[] }>(`/backups?cluster=${CLUSTER}`);
  const [newest] = items.sort((a, b) => b.takenAt.localeCompare(a.takenAt));
  assert.ok(newest, 'No backup is listed.');
  return newest;
}

/** Secrets are encrypted in etcd, so reading one after a restore also checks the encryption key. */
async function writeSecret(cluster: TestCluster, name: string): Promise<void> {
  const { status, body } = await cluster.kubernetes('POST', SECRETS, {
    metadata: { name },
    data: SECRET_DATA,
  });
  // 409: an attempt that timed out had already created it.
  assert.ok([201, 409].includes(status), `Cannot create Secret ${name}: ${JSON.stringify(body)}`);
}

async function assertSecret(cluster: TestCluster, name: string): Promise<void> {
  const { status, body } = await cluster.kubernetes('GET', `${SECRETS}/${name}`);
  assert.equal(status, 200, `Cannot read Secret ${name}: HTTP ${status}.`);
  assert.deepEqual((body as { data?: unknown }).data, SECRET_DATA);
}
