/** Changes the labels and taints of the pool, and then replaces its workers, while a Service must keep answering. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { POOL_LABEL } from '../../../src/domain/kubernetes/labels-and-taints';
import { assertSucceeded } from '../assertions';
import { MissedTarget } from '../run-stages';
import { WORKER_CLASS, type DesiredState } from '../template';
import type { TestCluster } from '../test-cluster';
import type { AgentRun } from './agent-run';
import { createClass } from './change-stages';
import { WEB_MANIFESTS, WEB_PATH } from './web-manifests';

const ROLE = 'node-role.kubernetes.io/worker';
const TAINT = 'talos-test';
const NEXT_CLASS = `${WORKER_CLASS}-next`;
/** A request can meet a pod or a konnectivity agent that is just leaving, and is then tried again. */
const LONGEST_GAP_MS = 10_000;

interface Node {
  readonly metadata: { readonly name: string; readonly labels: Readonly<Record<string, string>> };
  readonly spec: { readonly taints?: readonly { readonly key: string; readonly value?: string }[] };
  readonly status: { readonly nodeInfo: { readonly bootID: string } };
}

export async function replacePool({ cluster }: AgentRun): Promise<void> {
  for (const { path, body } of WEB_MANIFESTS) {
    assert.equal((await cluster.kubernetes('POST', path, body)).status, 201, `${path} was refused.`);
  }
  await cluster.kubernetes('GET', WEB_PATH);
  const gapMs = await longestGapDuring(cluster, async () => {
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
  if (gapMs > LONGEST_GAP_MS) {
    throw new MissedTarget(`The Service did not answer for ${Math.round(gapMs / 1000)} seconds.`);
  }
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

async function longestGapDuring(cluster: TestCluster, work: () => Promise<void>): Promise<number> {
  let isOver = false;
  let longestMs = 0;
  const poll = async (): Promise<void> => {
    while (!isOver) {
      const startedAt = Date.now();
      assert.equal((await cluster.kubernetes('GET', WEB_PATH)).status, 200);
      longestMs = Math.max(longestMs, Date.now() - startedAt);
      await sleep(500);
    }
  };
  await Promise.all([poll(), work().finally(() => (isOver = true))]);
  return longestMs;
}
