/** Changes the labels and taints of the pool, and then replaces its workers, while a Service must keep answering. */
import assert from 'node:assert/strict';
import { POOL_LABEL } from '../../../src/domain/kubernetes/labels-and-taints';
import { assertSucceeded } from '../assertions';
import { WORKER_CLASS, type DesiredState } from '../template';
import type { TestCluster } from '../test-cluster';
import type { AgentRun } from './agent-run';
import { createClass } from './change-stages';
import { assertShortGap, longestGapDuring } from './service-gap';
import { WEB_MANIFESTS, WEB_PATH } from './web-manifests';

const ROLE = 'node-role.kubernetes.io/worker';
const TAINT = 'talos-test';
const NEXT_CLASS = `${WORKER_CLASS}-next`;

interface Node {
  readonly metadata: { readonly name: string; readonly labels: Readonly<Record<string, string>> };
  readonly spec: { readonly taints?: readonly { readonly key: string; readonly value?: string }[] };
  readonly status: { readonly nodeInfo: { readonly bootID: string } };
}

export async function replacePool({ cluster }: AgentRun): Promise<void> {
  for (const { path, body } of WEB_MANIFESTS) {
    assert.equal((await cluster.kubernetes('POST', path, body)).status, 201, `${path} was refused.`);
  }
  const ask = async (): Promise<void> =>
    assert.equal((await cluster.kubernetes('GET', WEB_PATH)).status, 200);
  await ask();
  const gapMs = await longestGapDuring(ask, async () => {
    const before = await listNodes(cluster);
    await setPool(
      cluster,
      { nodeLabels: { [ROLE]: 'a' }, nodeTaints: { [TAINT]: 'a:PreferNoSchedule' } },
      'a',
    );
    const marked = { nodeLabels: { [ROLE]: 'b' }, nodeTaints: { [TAINT]: 'b:PreferNoSchedule' } };
    const boots = (nodes: readonly Node[]): string[] => nodes.map(({ status }) => status.nodeInfo.bootID);
    assert.deepEqual(boots(await setPool(cluster, marked, 'b')), boots(before), 'A worker rebooted.');
    await createClass(cluster, NEXT_CLASS);
    const after = await setPool(cluster, { ...marked, machineClass: NEXT_CLASS }, 'b');
    const kept = after.filter(({ metadata }) => before.some((old) => old.metadata.name === metadata.name));
    assert.deepEqual([after.length, kept.length], [before.length, 0], 'Not every worker was replaced.');
    await setPool(cluster, { machineClass: NEXT_CLASS }, undefined);
  });
  for (const { path } of WEB_MANIFESTS) {
    await cluster.kubernetes('DELETE', `${path}/web`);
  }
  assertShortGap(gapMs);
}

async function listNodes(cluster: TestCluster): Promise<readonly Node[]> {
  const { body } = await cluster.kubernetes('GET', `/api/v1/nodes?labelSelector=${POOL_LABEL}`);
  return (body as { items: Node[] }).items;
}

/** Syncs the pool, and checks that the label and the taint of every Node have `value`. */
async function setPool(
  cluster: TestCluster,
  pool: DesiredState['pool'],
  value: string | undefined,
): Promise<readonly Node[]> {
  assertSucceeded(await cluster.sync({ pool }));
  const nodes = await listNodes(cluster);
  assert.ok(nodes.length > 0, "No Node has the pool's label.");
  for (const { metadata, spec } of nodes) {
    const found = [metadata.labels[ROLE], spec.taints?.find(({ key }) => key === TAINT)?.value];
    assert.deepEqual(found, [value, value], `${metadata.name} has another label or taint.`);
  }
  return nodes;
}
