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

/** Each of the tenant's machines has a Node, and a managed control plane has none. */
export function forEachNode<T>({ options, desired }: TestCluster, value: T): T[] {
  const own = tenantAddresses({ ...options, workers: desired.workers });
  return Array.from({ length: own.length + desired.poolSize }, () => value);
}

export function waitUntilReady(cluster: TestCluster): Promise<void> {
  return cluster.eventually('the cluster and all Nodes to be Ready', async () => {
    assert.equal((await cluster.get<Cluster>(`/clusters/${CLUSTER}`)).state, 'Ready');
    const nodes = await listNodes(cluster);
    assert.deepEqual(
      nodes.map(({ status }) => status.conditions.find(({ type }) => type === 'Ready')?.status),
      forEachNode(cluster, 'True'),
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
