/** What the stages of one run with `--agent` share. */
import assert from 'node:assert/strict';
import type { Provider } from '../../../src/cli/api/api-types';
import { waitUntilReady } from '../assertions';
import type { AgentOptions } from '../options';
import type { TestCluster } from '../test-cluster';
import type { AgentProcesses } from './agent-processes';
import { assertEtcdHealthy, probe, reachMachines, type ReachableMachine } from './direct-access';
import { assertApiServersReady } from './poll-api-servers';
import type { Traffic } from './traffic';
import type { Writers } from './writers';

export interface AgentRun {
  readonly cluster: TestCluster;
  readonly agents: AgentProcesses;
  readonly writers: Writers;
  readonly traffic: Traffic;
  readonly options: AgentOptions;
}

export const MACHINES_OF_SIZE = { xs: 1, s: 1, m: 3 } as const;

/** Waits for the heartbeat of a provider's agent. */
export function waitForAgent(cluster: TestCluster, tenant: 'platform' | 'demo', name: string): Promise<void> {
  const { installation } = cluster;
  const { token, operatorToken } = installation.quickstart;
  return cluster.eventually(`the agent of the provider ${name} to connect`, async () => {
    const path = `/tenants/${tenant}/providers`;
    const { body } = await installation.api(path, {}, tenant === 'platform' ? operatorToken : token);
    const { items } = body as { items: Provider[] };
    assert.equal(items.find((provider) => provider.name === name)?.health, 'Healthy');
  });
}

/** Waits until the machines themselves, and then Quorate, report a whole and healthy control plane without `gone`. */
export async function waitForControlPlane(
  cluster: TestCluster,
  gone?: ReachableMachine,
): Promise<ReachableMachine[]> {
  const expected = MACHINES_OF_SIZE[cluster.desired.size];
  const found = await cluster.eventually(
    `a healthy control plane of size ${cluster.desired.size}`,
    async () => {
      const machines = await reachMachines(cluster.installation, 'control-plane');
      assert.ok(!machines.some(({ ref }) => ref === gone?.ref), `${gone?.ref} has not been replaced.`);
      assert.equal(machines.length, expected, `It has ${machines.length} machines.`);
      await assertEtcdHealthy(machines);
      await assertApiServersReady(machines);
      return machines;
    },
  );
  await waitUntilReady(cluster);
  return found;
}

export const readBootIds = (cluster: TestCluster): Promise<string[]> =>
  cluster.eventually('every machine to answer', async () => {
    const machines = await reachMachines(cluster.installation);
    return Promise.all(machines.map(async (machine) => `${machine.ref} ${(await probe(machine)).bootId}`));
  });
