/** Checks that several stages share. */
import assert from 'node:assert/strict';
import type { Cluster, Operation } from '../../src/cli/api/api-types';
import { tenantAddresses } from './options';
import { CLUSTER } from './template';
import type { TestCluster } from './test-cluster';

export const SECRETS = '/api/v1/namespaces/default/secrets';
const SECRET_DATA = { value: Buffer.from('talos-test').toString('base64') };

export function assertSucceeded({ kind, state, error, message }: Operation): void {
  assert.equal(state, 'Succeeded', `Operation ${kind} ended as ${state}: ${error?.message ?? message}`);
}

interface KubernetesNode {
  readonly spec: { unschedulable?: boolean };
  readonly status: {
    conditions: { type: string; status: string }[];
    nodeInfo: { kubeletVersion: string; osImage: string };
  };
}

export async function listNodes(cluster: TestCluster): Promise<readonly KubernetesNode[]> {
  return ((await cluster.kubernetes('GET', '/api/v1/nodes')).body as { items: KubernetesNode[] }).items;
}

/** Expects a Node for each of the tenant's machines, and none for a managed control plane. */
export function waitUntilReady(cluster: TestCluster): Promise<void> {
  const expected = tenantAddresses({ ...cluster.options, workers: cluster.desired.workers });
  return cluster.eventually('the cluster and all Nodes to be Ready', async () => {
    assert.equal((await cluster.get<Cluster>(`/clusters/${CLUSTER}`)).state, 'Ready');
    const nodes = await listNodes(cluster);
    assert.deepEqual(
      nodes.map(({ status }) => status.conditions.find(({ type }) => type === 'Ready')?.status),
      expected.map(() => 'True'),
    );
  });
}

/** Secrets are encrypted in etcd, so reading one after a restore also checks the encryption key. */
export async function writeSecret(cluster: TestCluster, name: string): Promise<void> {
  const { status, body } = await cluster.kubernetes('POST', SECRETS, {
    metadata: { name },
    data: SECRET_DATA,
  });
  // 409: an attempt that timed out had already created it.
  assert.ok([201, 409].includes(status), `Cannot create Secret ${name}: ${JSON.stringify(body)}`);
}

export async function assertSecret(cluster: TestCluster, name: string): Promise<void> {
  const { status, body } = await cluster.kubernetes('GET', `${SECRETS}/${name}`);
  assert.equal(status, 200, `Cannot read Secret ${name}: HTTP ${status}.`);
  assert.deepEqual((body as { data?: unknown }).data, SECRET_DATA);
}
