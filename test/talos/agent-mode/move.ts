/** Moves the control plane to the other one of two providers, while the workers keep running. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { assertSecret } from '../assertions';
import { waitForWorkloadNetwork } from '../managed-stages';
import { CLUSTER } from '../template';
import type { TestCluster } from '../test-cluster';
import { waitForAgent, waitForControlPlane, type AgentRun } from './agent-run';
import { PLATFORM_PROVIDER } from './change-stages';
import { probe, reachMachines } from './direct-access';

const PROVIDERS = { platform: PLATFORM_PROVIDER, second: 'second' } as const;

async function workerBoots(cluster: TestCluster): Promise<(string | undefined)[]> {
  const workers = await reachMachines(cluster.installation, 'worker');
  return cluster.eventually('the workers to answer', () =>
    Promise.all(workers.map(async (worker) => (await probe(worker)).bootId)),
  );
}

export async function move({ cluster, agents }: AgentRun): Promise<void> {
  const site = agents.controlPlaneSite === 'platform' ? 'second' : 'platform';
  const to = PROVIDERS[site];
  if (!agents.has(site)) {
    await cluster.cli('provider', 'create', to, '--tenant', 'platform');
    agents.startForInstallation(
      site,
      (await cluster.cli('provider', 'token', to, '--tenant', 'platform')).trim(),
    );
  }
  await waitForAgent(cluster, 'platform', to);
  const before = await waitForControlPlane(cluster);
  const boots = await workerBoots(cluster);
  const timeout = `${cluster.options.stageMinutes}m`;
  await cluster.cli(
    ...`fleet move ${CLUSTER} --tenant demo --to ${to} --reason test --yes --wait --timeout ${timeout}`.split(
      ' ',
    ),
  );
  agents.controlPlaneSite = site;
  const stayed = (await waitForControlPlane(cluster)).filter(({ uuid }) =>
    before.some((old) => old.uuid === uuid),
  );
  assert.equal(stayed.length, 0, `${stayed[0]?.ref} was not replaced.`);
  assert.deepEqual(await workerBoots(cluster), boots, 'A worker rebooted.');
  const diff = await cluster.cli('template', 'diff', '-f', join(cluster.installation.dir, 'template.yaml'));
  assert.doesNotMatch(diff, /^[+-]/m, 'The template differs after the move.');
  if (boots.length > 0) {
    await waitForWorkloadNetwork(cluster);
  }
  await assertSecret(cluster, 'after-create');
}
