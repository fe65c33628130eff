/** The stages that rotate the cluster's CAs and tokens. */
import { Metadata, status } from '@grpc/grpc-js';
import assert from 'node:assert/strict';
import { parseConfigDocuments, textOf, valueAt } from '../../../src/domain/machine-config/config-document';
import { talosHas } from '../../../src/domain/versions/talos-capabilities';
import { SecurityServiceService } from '../../../src/generated/proto/talos/link/security';
import { GrpcDiscovery } from '../../../src/infrastructure/discovery/grpc-discovery';
import { callKubernetes } from '../../../src/infrastructure/kubernetes/kubernetes-call';
import { talosVersion } from '../../../src/infrastructure/talos/probe/gather-machine-facts';
import { TalosConnection } from '../../../src/infrastructure/talos/connection/talos-connection';
import type { SecretsBundle } from '../../../src/domain/machine-config/secrets/secrets-bundle';
import { assertSecret, assertSucceeded, SECRETS } from '../assertions';
import { waitForWorkloadNetwork } from '../managed-stages';
import type { TestCluster } from '../test-cluster';
import { call } from '../../e2e/support/saved-credentials';
import { CLUSTER } from '../template';
import { waitForControlPlane, type AgentRun } from './agent-run';
import { apiServerOf, identities, probe, reachMachines, talos, type ReachableMachine } from './direct-access';

const CALL_MS = 5_000;

export async function rotateCa({ cluster, writers }: AgentRun, ...flags: readonly string[]): Promise<void> {
  const [before] = await waitForControlPlane(cluster);
  assert.ok(before);
  assert.equal(await askTrustd(before, before.secrets.trustdToken), 'accepted');
  const processes = writers.areStarted ? await writers.listProcesses() : [];
  await rotate(cluster, ...flags);
  for (const machine of await reachMachines(cluster.installation)) {
    await cluster.eventually(`${machine.ref} to accept only the new credentials`, async () => {
      await probe(machine);
      await assertTalosRefuses(machine, before.secrets);
      if (machine.role === 'control-plane') {
        await assertKubernetesRefuses(machine, before.secrets);
        await assertTrustdRefuses(machine, before.secrets);
      }
    });
  }
  await waitForWorkloadNetwork(cluster);
  assert.deepEqual(
    writers.areStarted ? await writers.listProcesses() : [],
    processes,
    'A writer has restarted.',
  );
}

/** A new discovery identity interrupts KubeSpan, so its stage has no limit for writes. */
export async function rotateIdentity({ cluster }: AgentRun): Promise<void> {
  const [before] = await waitForControlPlane(cluster);
  assert.ok(before);
  const url = await discoveryUrlOf(before);
  const discovery = new GrpcDiscovery({ url });
  const list = ({ cluster: { id, secret } }: SecretsBundle): Promise<readonly unknown[]> =>
    discovery.list(id, secret);
  assert.notEqual((await list(before.secrets)).length, 0, `${url} has no record of the cluster.`);
  const after = await rotate(cluster, '--replace-discovery-identity');
  const machines = await reachMachines(cluster.installation);
  await cluster.eventually('discovery to know only the new identity', async () => {
    assert.equal((await list(after.secrets)).length, machines.length, 'Not every machine has a new record.');
    // The built-in service refuses the old ID. Any other service has no machine's record under it.
    assert.deepEqual(await list(before.secrets).catch(() => []), [], 'The old identity still has records.');
  });
  await waitForWorkloadNetwork(cluster);
  await joinNewWorker(cluster);
}

async function rotate(cluster: TestCluster, ...flags: readonly string[]): Promise<ReachableMachine> {
  assertSucceeded(
    await cluster.operate('cluster', 'rotate-ca', CLUSTER, '--reason', 'test', '--yes', ...flags),
  );
  cluster.forgetKubeconfig();
  const [member] = await waitForControlPlane(cluster);
  assert.ok(member);
  await assertSecret(cluster, 'after-create');
  return member;
}

/** The writers need exactly their two workers afterwards, so the new one leaves again. */
async function joinNewWorker(cluster: TestCluster): Promise<void> {
  const { poolSize } = cluster.desired;
  assertSucceeded(await cluster.sync({ poolSize: poolSize + 1 }));
  await waitForWorkloadNetwork(cluster);
  assertSucceeded(await cluster.sync({ poolSize }));
}

async function discoveryUrlOf(machine: ReachableMachine): Promise<string> {
  const [config = {}] = parseConfigDocuments(await talos.readConfig(machine));
  return textOf(valueAt(config, 'cluster.discovery.registries.service.endpoint') ?? '');
}

/** The request is empty, so a trustd that accepts the token reports an invalid argument and signs nothing. */
async function askTrustd(
  { talosEndpoint, secrets }: ReachableMachine,
  token: string,
): Promise<'accepted' | 'refused'> {
  const address = talosEndpoint.replace(/\d+$/, '50001');
  const connection = TalosConnection.authenticated(address, await identities.talosAdmin(secrets));
  const { path, requestSerialize, responseDeserialize } = SecurityServiceService.certificate;
  const code = await new Promise<number | undefined>((resolve) => {
    const metadata = Metadata.fromHttp2Headers({ token });
    const options = { deadline: Date.now() + CALL_MS };
    connection.machine.makeUnaryRequest(
      path,
      requestSerialize,
      responseDeserialize,
      { csr: Buffer.alloc(0) },
      metadata,
      options,
      (error) => resolve(error?.code),
    );
  });
  connection.close();
  assert.ok(
    code === status.UNAUTHENTICATED || code === status.INVALID_ARGUMENT,
    `trustd at ${address} answers with code ${code}.`,
  );
  return code === status.UNAUTHENTICATED ? 'refused' : 'accepted';
}

async function assertTrustdRefuses(machine: ReachableMachine, old: SecretsBundle): Promise<void> {
  const { talosVersion: version = '' } = await probe(machine);
  assert.equal(await askTrustd(machine, machine.secrets.trustdToken), 'accepted');
  const expected = talosHas('appliesWithoutReboot', version) ? 'refused' : 'accepted';
  assert.equal(
    await askTrustd(machine, old.trustdToken),
    expected,
    `trustd has not ${expected} the old token.`,
  );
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
  const answer = await callKubernetes(target, { method: 'GET', path: SECRETS }, Date.now() + CALL_MS);
  assert.equal(
    answer.status,
    401,
    `The API server answers a certificate of the old CA with HTTP ${answer.status}.`,
  );
  // This client trusts only the old CA, so it also shows that the API server presents the chain.
  const request = { path: '/version', ca: old.certs.k8s.crt };
  const answers = await Promise.all(
    [old, machine.secrets].map(({ bootstrapToken: token }) =>
      call(machine.kubernetesEndpoint, request, { token }),
    ),
  );
  assert.deepEqual(
    answers.map((one) => one.status),
    [401, 200],
    'Not only the new bootstrap token works.',
  );
}
