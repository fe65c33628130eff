/** Stops all of Quorate for longer than its discovery records live. It calls no machine meanwhile, so they may be linked. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from '../../../src/cli/api/api-types';
import { DIRECT_ROUTES } from '../../../src/domain/planner/status/direct-routes-condition';
import { CLUSTER } from '../template';
import type { TestCluster } from '../test-cluster';
import { readBootIds, waitForControlPlane, type AgentRun } from './agent-run';

/** Talos's discovery client reconnects within 90 seconds, and Quorate confirms a machine's outage in two minutes. */
const RETURN_MINUTES = 5;

export async function outage({ cluster, writers, traffic, options }: AgentRun): Promise<void> {
  await waitForControlPlane(cluster);
  await waitForDirectRoutes(cluster);
  if (writers.areStarted && cluster.desired.hasAddOns === true) {
    await traffic.start(options.writerImage);
  }
  const before = await readBootIds(cluster);
  await cluster.installation.stop();
  try {
    await sleep(options.outageMinutes * 60_000);
  } finally {
    await cluster.installation.boot();
  }
  await sleep(Math.min(RETURN_MINUTES, options.outageMinutes) * 60_000);
  // The time limit is for waiting, not for the outage.
  cluster.startStage();
  await waitForControlPlane(cluster);
  assert.deepEqual(await readBootIds(cluster), before, 'A machine was rebooted or replaced.');
}

const waitForDirectRoutes = (cluster: TestCluster): Promise<void> =>
  cluster.eventually(DIRECT_ROUTES, async () => {
    const { conditions } = await cluster.get<Cluster>(`/clusters/${CLUSTER}`);
    const condition = conditions.find(({ type }) => type === DIRECT_ROUTES);
    assert.equal(condition?.status, 'True', condition?.message);
  });
