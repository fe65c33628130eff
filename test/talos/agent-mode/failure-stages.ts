/** The stages that take something away: a machine, Quorate itself, or etcd's latest data. */
import assert from 'node:assert/strict';
import { assertSecret, waitUntilReady } from '../assertions';
import { waitForWorkloadNetwork } from '../managed-stages';
import { backup, restore, takeBackup } from '../stages';
import { CLUSTER } from '../template';
import type { TestCluster } from '../test-cluster';
import { waitForControlPlane, type AgentRun } from './agent-run';
import { assertEtcdHealthy, probe, talos, type ReachableMachine } from './direct-access';

async function destroy({ cluster, agents, options }: AgentRun, machine: ReachableMachine): Promise<number> {
  assert.ok(options.destroy !== undefined, 'This stage needs --destroy.');
  await agents.destroy(options.destroy, machine, cluster.options.stageMinutes * 60_000);
  return cluster.eventually(`${machine.ref} to stop answering after the --destroy command`, async () => {
    const askedAt = Date.now();
    const { contact, kubernetesAnswers } = await talos.probe(machine);
    assert.ok(contact !== 'configured' && kubernetesAnswers !== true, `${machine.ref} still answers.`);
    return askedAt;
  });
}

export async function loseOnlyMachine(run: AgentRun): Promise<void> {
  const { cluster, writers } = run;
  const [machine] = await waitForControlPlane(cluster);
  assert.ok(machine);
  const { takenAt } = await takeBackup(cluster);
  writers.expectDiscarded({ from: Date.parse(takenAt), until: await destroy(run, machine) });
  await waitForControlPlane(cluster, machine);
  await waitForWorkloadNetwork(cluster);
  await assertSecret(cluster, 'after-create');
}

export async function loseLeader(run: AgentRun): Promise<void> {
  const { cluster } = run;
  const machines = await waitForControlPlane(cluster);
  const leader = await cluster.eventually('an etcd leader', async () => {
    const facts = await assertEtcdHealthy(machines);
    const found = machines[facts.findIndex(({ etcd }) => etcd?.memberId === etcd?.leaderId)];
    assert.ok(found, 'No member is the leader.');
    return found;
  });
  await destroy(run, leader);
  await waitForControlPlane(cluster, leader);
  await assertSecret(cluster, 'after-create');
}

/** Returns when the machine answers with another boot ID. */
export async function reboot(cluster: TestCluster, machine: ReachableMachine): Promise<void> {
  const { bootId } = await cluster.eventually(`${machine.ref} to answer`, () => probe(machine));
  assert.ok(bootId, `${machine.ref} reports no boot ID.`);
  await talos.reboot(machine);
  await cluster.eventually(`${machine.ref} to reboot`, async () => {
    const now = (await probe(machine)).bootId;
    assert.ok(now !== undefined && now !== bootId, `${machine.ref} has not rebooted.`);
  });
}

/** The installation includes the discovery service, the gateway and the database. */
export async function rebootMember({ cluster }: AgentRun): Promise<void> {
  const machines = await waitForControlPlane(cluster);
  const [member] = machines;
  assert.ok(member);
  await cluster.installation.stop();
  try {
    await reboot(cluster, member);
    await cluster.eventually(`${member.ref} to return to etcd while Quorate is stopped`, () =>
      assertEtcdHealthy(machines),
    );
  } finally {
    await cluster.installation.boot();
  }
  const after = await waitForControlPlane(cluster);
  assert.ok(
    after.some(({ ref }) => ref === member.ref),
    `Quorate replaced ${member.ref}, which had returned.`,
  );
}

export async function restoreBackup({ cluster, writers }: AgentRun): Promise<void> {
  await waitUntilReady(cluster);
  await backup(cluster);
  const { takenAt } = await restore(cluster);
  // The restored etcd can acknowledge nothing before its bootstrap, and must keep everything after it.
  const [row] = await cluster.installation.sql<{ at: Date }>(
    'SELECT coalesce(bootstrap_sent_at, bootstrapped_at) AS at FROM clusters WHERE name = $1',
    [CLUSTER],
  );
  assert.ok(row);
  writers.expectDiscarded({ from: Date.parse(takenAt), until: row.at.getTime() });
  await waitForControlPlane(cluster);
  await waitForWorkloadNetwork(cluster);
}
