/** The stage that rotates the cluster's CAs. */
import assert from 'node:assert/strict';
import { callKubernetes } from '../../../src/infrastructure/kubernetes/kubernetes-call';
import { talosVersion } from '../../../src/infrastructure/talos/probe/gather-machine-facts';
import { TalosConnection } from '../../../src/infrastructure/talos/connection/talos-connection';
import type { SecretsBundle } from '../../../src/domain/machine-config/secrets/secrets-bundle';
import { assertSecret, assertSucceeded, SECRETS } from '../assertions';
import { waitForWorkloadNetwork } from '../managed-stages';
import { CLUSTER } from '../template';
import { waitForControlPlane, type AgentRun } from './agent-run';
import { apiServerOf, identities, probe, reachMachines, type ReachableMachine } from './direct-access';

const CALL_MS = 5_000;

export async function rotateCa({ cluster }: AgentRun): Promise<void> {
  const [before] = await waitForControlPlane(cluster);
  assert.ok(before);
  assertSucceeded(await cluster.operate('cluster', 'rotate-ca', CLUSTER, '--reason', 'test', '--yes'));
  cluster.forgetKubeconfig();
  await waitForControlPlane(cluster);
  await assertSecret(cluster, 'after-create');
  for (const machine of await reachMachines(cluster.installation)) {
    await cluster.eventually(`${machine.ref} to accept only the new credentials`, async () => {
      await probe(machine);
      await assertTalosRefuses(machine, before.secrets);
      if (machine.role === 'control-plane') {
        await assertKubernetesRefuses(machine, before.secrets);
      }
    });
  }
  await waitForWorkloadNetwork(cluster);
}

/** The client trusts the new CA, so that only the machine can refuse the call. */
async function assertTalosRefuses(machine: ReachableMachine, old: SecretsBundle): Promise<void> {
  const identity = { ...(await identities.talosAdmin(old)), ca: machine.secrets.certs.os.crt };
  const connection = TalosConnection.authenticated(machine.talosEndpoint, identity);
  try {
    const call = talosVersion(connection, Date.now() + CALL_MS);
    await assert.rejects(call, 'The Talos API accepts a certificate of the old CA.');
  } finally {
    connection.close();
  }
}

async function assertKubernetesRefuses(machine: ReachableMachine, old: SecretsBundle): Promise<void> {
  const identity = { ...(await identities.kubernetesAdmin(old)), ca: machine.secrets.certs.k8s.crt };
  const target = { ...(await apiServerOf(machine)), identity };
  const { status } = await callKubernetes(target, { method: 'GET', path: SECRETS }, Date.now() + CALL_MS);
  assert.equal(status, 401, `The API server answers a certificate of the old CA with HTTP ${status}.`);
}
