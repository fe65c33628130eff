/** Adds a worker whose extension service never starts. It is named and kept, and then corrected. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster, ClusterMachine } from '../../../src/cli/api/api-types';
import { STARTUP_LIMIT_MS } from '../../../src/domain/machines/startup-progress';
import { assertSucceeded } from '../assertions';
import { CLUSTER, EXTRA_POOL } from '../template';
import type { TestCluster } from '../test-cluster';
import type { AgentRun } from './agent-run';

const POLL_MS = 5_000;
/** Time for the reconcile that would replace the machine. */
const MARGIN_MS = 20_000;

const startupLimitMs = (): number =>
  Number(process.env['MACHINE_STARTUP_MINUTES'] || NaN) * 60_000 || STARTUP_LIMIT_MS;

export async function waitingExtension({ cluster }: AgentRun): Promise<void> {
  // Without its ExtensionServiceConfig the service never starts, so it contacts nobody.
  await cluster.startSync({ extraPool: { systemExtensions: ['siderolabs/tailscale'] } });
  const { id } = await cluster.eventually('the worker to wait for its extension', async () => {
    const worker = await extraWorker(cluster);
    assert.match(conditionOf(worker, 'NodeReady'), /^True/);
    assert.match(conditionOf(worker, 'ServicesStarted'), /^False.* ext-tailscale .*extension service config/);
    return worker;
  });
  const until = Date.now() + startupLimitMs() + MARGIN_MS;
  while (Date.now() < until) {
    await sleep(POLL_MS);
    const worker = await extraWorker(cluster);
    assert.deepEqual([worker.id, worker.state], [id, 'Booting']);
  }
  const { conditions } = await cluster.get<Cluster>(`/clusters/${CLUSTER}`);
  const { reason, message = '' } = conditions.find(({ type }) => type === 'MachinesHealthy') ?? {};
  process.stderr.write(`     ${message}\n`);
  assert.equal(reason, 'BootBlocked');
  assert.match(message, /ext-tailscale/);

  cluster.startStage();
  await cluster.startSync({ extraPool: {} });
  await cluster.eventually('the same worker to boot the plain image', async () => {
    const worker = await extraWorker(cluster);
    assert.deepEqual([worker.id, worker.state], [id, 'Running']);
  });
  assertSucceeded(await cluster.sync({ extraPool: undefined }));
}

async function extraWorker(cluster: TestCluster): Promise<ClusterMachine> {
  const { items } = await cluster.get<{ items: ClusterMachine[] }>(`/clusters/${CLUSTER}/machines`);
  const [worker, ...others] = items.filter(({ name }) => name.includes(`-${EXTRA_POOL}-`));
  assert.ok(worker !== undefined && others.length === 0, 'The pool does not have exactly one worker.');
  return worker;
}

const conditionOf = ({ conditions }: ClusterMachine, wanted: string): string =>
  conditions
    .filter(({ type }) => type === wanted)
    .map(({ status, message }) => `${status} ${message}`)
    .join();
