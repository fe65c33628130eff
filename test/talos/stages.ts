/** The stages, in order. Each checks Quorate's result against Kubernetes or Talos. */
import assert from 'node:assert/strict';
import type { Backup, Cluster } from '../../src/cli/api/api-types';
import { assertSecret, assertSucceeded, SECRETS, waitUntilReady, writeSecret } from './assertions';
import { identifyMachine } from './machines';
import { addWorkers, checkCluster, upgradeKubernetes, upgradeTalos } from './managed-stages';
import { tenantAddresses } from './options';
import type { Stage } from './run-stages';
import { CLUSTER } from './template';
import type { TestCluster } from './test-cluster';

/** Served by default and unused by the cluster: disabling it shows which flags the API server runs with. */
const OPTIONAL_API = 'autoscaling/v1';

export function stagesFor(cluster: TestCluster): Stage[] {
  const stage = (name: string, run: (cluster: TestCluster) => Promise<unknown>): Stage => ({
    name,
    run: async () => {
      cluster.startStage();
      await run(cluster);
    },
  });
  return [
    stage('create', create),
    ...(cluster.options.managed
      ? [
          stage('add workers', addWorkers),
          stage('check', checkCluster),
          // A one-machine control plane is upgraded only if it has a verified backup.
          stage('backup', backup),
          stage('Kubernetes upgrade', upgradeKubernetes),
          stage('Talos upgrade', upgradeTalos),
          stage('check after upgrades', checkCluster),
        ]
      : [
          stage('bad config', badConfig),
          stage('recovery', recovery),
          stage('backup', backup),
          stage('restore', restore),
        ]),
    { ...stage('delete', remove), runsAfterFailure: () => cluster.created },
  ];
}

async function create(cluster: TestCluster): Promise<void> {
  await cluster.eventually('the machines to appear in the inventory', async () => {
    const { items } = await cluster.get<{ items: unknown[] }>('/machines');
    assert.equal(items.length, tenantAddresses(cluster.options).length);
  });
  assertSucceeded(await cluster.sync());
  await waitUntilReady(cluster);
  await writeSecret(cluster, 'after-create');
}

export async function badConfig(cluster: TestCluster): Promise<void> {
  const { state, error } = await cluster.sync({ apiServerArgs: { 'feature-gates': 'NoSuchGate=true' } });
  assert.equal(state, 'Failed', `The sync of an unknown feature gate ended as ${state}.`);
  assert.match(error?.message ?? '', /NoSuchGate/);
  // The template is still wrong: with one control-plane machine, only a rollback brings the API back.
  await assertSecret(cluster, 'after-create');
}

async function recovery(cluster: TestCluster): Promise<void> {
  const status = async (): Promise<number> =>
    (await cluster.kubernetes('GET', `/apis/${OPTIONAL_API}/horizontalpodautoscalers`)).status;
  assert.equal(await status(), 200, `${OPTIONAL_API} is already disabled.`);
  assertSucceeded(await cluster.sync({ apiServerArgs: { 'runtime-config': `${OPTIONAL_API}=false` } }));
  assert.equal(await status(), 404, 'The sync succeeded, but an API server still runs with the old flags.');
  await waitUntilReady(cluster);
}

export async function backup(cluster: TestCluster): Promise<void> {
  await writeSecret(cluster, 'before-backup');
  await takeBackup(cluster);
}

export async function takeBackup(cluster: TestCluster): Promise<Backup> {
  const requestedAt = Date.now();
  await cluster.cli('backup', 'create', CLUSTER, '--wait', '--timeout', `${cluster.options.stageMinutes}m`);
  const newest = await newestBackup(cluster);
  const { takenAt, verifiedAt, broken } = newest;
  assert.ok(Date.parse(takenAt) >= requestedAt, 'No new backup is listed.');
  assert.ok(verifiedAt !== null && broken === null, `The backup is not verified. ${broken ?? ''}`);
  return newest;
}

/** Restores the newest backup, and returns it. */
export async function restore(cluster: TestCluster): Promise<Backup> {
  const restored = await newestBackup(cluster);
  await writeSecret(cluster, 'after-backup');
  assertSucceeded(
    await cluster.operate('backup', 'restore', CLUSTER, restored.id, '--reason', 'test', '--yes'),
  );
  await assertSecret(cluster, 'before-backup');
  const { status } = await cluster.kubernetes('GET', `${SECRETS}/after-backup`);
  assert.equal(status, 404, 'A Secret written after the backup survived the restore.');
  await waitUntilReady(cluster);
  await writeSecret(cluster, 'after-restore');
  return restored;
}

export async function deleteCluster(cluster: TestCluster): Promise<void> {
  assertSucceeded(await cluster.operate('cluster', 'delete', CLUSTER, '--yes'));
  assert.deepEqual((await cluster.get<{ items: Cluster[] }>('/clusters')).items, []);
  cluster.created = false;
}

async function remove(cluster: TestCluster): Promise<void> {
  await deleteCluster(cluster);
  for (const { address } of cluster.machines) {
    await cluster.eventually(`${address} to return to maintenance mode`, () => identifyMachine(address));
  }
}

async function newestBackup(cluster: TestCluster): Promise<Backup> {
  const { items } = await cluster.get<{ items: Backup[] }>(`/backups?cluster=${CLUSTER}`);
  const [newest] = items.sort((a, b) => b.takenAt.localeCompare(a.takenAt));
  assert.ok(newest, 'No backup is listed.');
  return newest;
}
