/** The stages that only `--managed` runs. */
import assert from 'node:assert/strict';
import type { Cluster, ClusterCheck, ClusterMachine } from '../../src/cli/api/api-types';
import { assertSecret, assertSucceeded, forEachNode, listNodes, waitUntilReady } from './assertions';
import { CLUSTER } from './template';
import type { TestCluster } from './test-cluster';

const MAX_CHECK_MINUTES = 30;

export async function addWorkers(cluster: TestCluster): Promise<void> {
  assertSucceeded(await cluster.sync({ workers: cluster.options.workers }));
  await waitForWorkloadNetwork(cluster);
}

export async function checkCluster(cluster: TestCluster): Promise<void> {
  const { stageMinutes } = cluster.options;
  const timeout = `${Math.min(stageMinutes, MAX_CHECK_MINUTES)}m`;
  const output = await cluster.cli('cluster', 'check', CLUSTER, '--timeout', timeout, '-o', 'json');
  const { checks } = JSON.parse(output) as ClusterCheck;
  // The exit code alone would accept skipped checks.
  assert.deepEqual(Object.fromEntries(checks.map(({ name, status }) => [name, status])), {
    dns: 'passed',
    'kubernetes-service': 'passed',
    'worker-traffic': (await listNodes(cluster)).length > 1 ? 'passed' : 'skipped',
    logs: 'passed',
    exec: 'passed',
  });
}

export async function upgradeKubernetes(cluster: TestCluster): Promise<void> {
  const { upgradeKubernetes: version } = cluster.options;
  assertSucceeded(await cluster.sync({ kubernetesVersion: version }));
  const { gitVersion } = (await cluster.kubernetes('GET', '/version')).body as { gitVersion: string };
  assert.equal(releaseOf(gitVersion), version, `The API server runs ${gitVersion}.`);
  assert.deepEqual(
    (await listNodes(cluster)).map(({ status }) => releaseOf(status.nodeInfo.kubeletVersion)),
    forEachNode(cluster, version),
  );
  await waitForWorkloadNetwork(cluster);
  await assertSecret(cluster, 'after-create');
}

export async function upgradeTalos(cluster: TestCluster): Promise<void> {
  const { upgradeTalos: version, workers } = cluster.options;
  assertSucceeded(await cluster.sync({ talosVersion: version }));
  // The control plane has no Node, so its version comes from Quorate's probe.
  const { items } = await cluster.get<{ items: ClusterMachine[] }>(`/clusters/${CLUSTER}/machines`);
  assert.deepEqual(
    items.map(({ talosVersion }) => talosVersion),
    cluster.machines.map(() => version),
  );
  await cluster.eventually('the Nodes to run the new Talos and be uncordoned', async () => {
    assert.deepEqual(
      (await listNodes(cluster)).map(({ spec, status }) => [status.nodeInfo.osImage, spec.unschedulable]),
      workers.map(() => [`Talos (v${version})`, undefined]),
    );
  });
  await waitForWorkloadNetwork(cluster);
  await assertSecret(cluster, 'after-create');
}

export async function waitForWorkloadNetwork(cluster: TestCluster): Promise<void> {
  await waitUntilReady(cluster);
  await cluster.eventually('WorkloadNetworkReady', async () => {
    const { conditions } = await cluster.get<Cluster>(`/clusters/${CLUSTER}`);
    const condition = conditions.find(({ type }) => type === 'WorkloadNetworkReady');
    assert.equal(condition?.status, 'True', condition?.message);
  });
}

/** `v1.34.3+build` is release 1.34.3. */
const releaseOf = (gitVersion: string): string => gitVersion.replace(/^v|\+.*$/g, '');
