/**
 * Reaches the cluster's machines without Quorate, to judge its work. The API reveals neither the addresses nor the
 * credentials of managed machines, so they come from the installation's database.
 */
import assert from 'node:assert/strict';
import { secretKeys } from '../../../src/app/secret-keys';
import type { SecretsBundle } from '../../../src/domain/machine-config/secrets/secrets-bundle';
import type { MachineFacts } from '../../../src/domain/machines/machine-facts';
import { MachineServiceService } from '../../../src/generated/proto/talos/machine/machine';
import type { KubernetesTarget } from '../../../src/infrastructure/kubernetes/kubernetes-call';
import { RsaKeyPool } from '../../../src/infrastructure/pki/rsa-key-pool';
import { SystemPrisma } from '../../../src/database/prisma/prisma-clients';
import { PrismaSecretRepository } from '../../../src/infrastructure/prisma/secrets/prisma-secret.repository';
import { StoredClusterSecrets } from '../../../src/infrastructure/secrets/stored-cluster-secrets';
import { ClientIdentities } from '../../../src/infrastructure/talos/connection/client-identities';
import { GrpcTalosMachines } from '../../../src/infrastructure/talos/grpc-talos-machines';
import { collect, TalosConnection } from '../../../src/infrastructure/talos/connection/talos-connection';
import { KUBERNETES, listContainers, RUNNING } from '../../../src/infrastructure/talos/probe/list-containers';
import { unary } from '../../../src/platform/plumbing/grpc-unary';
import { splitEndpoint } from '../../../src/platform/network/machine-dialer';
import type { ConfiguredTarget, TalosTarget } from '../../../src/reconcile/ports/talos-machines';
import type { Installation } from '../../e2e/support/installation';
import { CLUSTER } from '../template';

const CALL_MS = 20_000;
const now = (): Date => new Date();

export const identities = new ClientIdentities(now);
export const talos = new GrpcTalosMachines({ identities });

export interface ProvidedMachine extends TalosTarget {
  /** The provider's own ID of the machine. */
  readonly ref: string;
  readonly uuid: string;
  readonly address: string;
}

/** It keeps working while Quorate is stopped, but not after a CA rotation. */
export type ReachableMachine = ProvidedMachine & ConfiguredTarget;

export function listMachines(installation: Installation): Promise<ProvidedMachine[]> {
  return installation.sql<ProvidedMachine>(
    `SELECT m.id AS uuid, m.provider_machine_ref AS ref, m.addresses->>0 AS address, s.role,
            m.talos_endpoint AS "talosEndpoint", m.kubernetes_endpoint AS "kubernetesEndpoint"
     FROM machines m JOIN machine_sets s ON s.id = m.machine_set_id JOIN clusters c ON c.id = m.cluster_id
     WHERE c.name = $1 AND m.gone_at IS NULL ORDER BY m.first_seen_at, m.id`,
    [CLUSTER],
  );
}

/** Lists the machines with the cluster's current credentials; all of them unless `role` is given. */
export async function reachMachines(
  installation: Installation,
  role?: TalosTarget['role'],
): Promise<ReachableMachine[]> {
  const secrets = await loadSecrets(installation);
  return (await listMachines(installation))
    .filter((machine) => role === undefined || machine.role === role)
    .map((machine) => ({ ...machine, secrets }));
}

export async function loadSecrets(installation: Installation): Promise<SecretsBundle> {
  const prisma = new SystemPrisma({ url: installation.databaseUrl, poolSize: 1 });
  try {
    const { id } = await prisma.cluster.findFirstOrThrow({ where: { name: CLUSTER }, select: { id: true } });
    const { current } = secretKeys({
      SECRETS_KEY: installation.secrets.secretsKey,
      SECRETS_KEY_SECOND: undefined,
    });
    const store = new PrismaSecretRepository(prisma, current);
    const serviceAccountKeys = new RsaKeyPool({ size: 0 });
    return await new StoredClusterSecrets({ store, serviceAccountKeys, now }).load(id);
  } finally {
    await prisma.$disconnect();
  }
}

export async function apiServerOf(machine: ReachableMachine): Promise<KubernetesTarget> {
  const identity = await identities.kubernetesAdmin(machine.secrets);
  return { ...splitEndpoint(machine.kubernetesEndpoint), identity };
}

/** @throws AssertionError unless the machine answers to the cluster's credentials. */
export async function probe(machine: ReachableMachine): Promise<MachineFacts> {
  const facts = await talos.probe(machine);
  assert.equal(facts.contact, 'configured', `${machine.ref} is ${facts.contact}. ${facts.error ?? ''}`);
  return facts;
}

/** Asserts that these machines, and no others, form a healthy etcd. Returns their facts in the same order. */
export async function assertEtcdHealthy(machines: readonly ReachableMachine[]): Promise<MachineFacts[]> {
  const all = await Promise.all(machines.map(probe));
  const ids = all.map(({ etcd }) => etcd?.memberId).sort();
  all.forEach(({ etcd, services }, index) => {
    const subject = `etcd on ${machines[index]?.ref}`;
    assert.equal(services?.['etcd']?.healthy, true, `${subject} is not healthy.`);
    assert.ok(etcd?.leaderId !== undefined, `${subject} has no leader.`);
    assert.ok(!etcd.isLearner, `${subject} is a learner.`);
    assert.deepEqual(etcd.members.map(({ id }) => id).sort(), ids, `${subject} lists other members.`);
  });
  return all;
}

async function connect<T>(
  machine: ReachableMachine,
  call: (connection: TalosConnection, deadline: number) => Promise<T>,
): Promise<T> {
  const identity = await identities.talosAdmin(machine.secrets);
  const connection = TalosConnection.authenticated(machine.talosEndpoint, identity);
  try {
    return await call(connection, Date.now() + CALL_MS);
  } finally {
    connection.close();
  }
}

export const readFile = (machine: ReachableMachine, path: string): Promise<string> =>
  connect(machine, async (connection, deadline) => {
    const parts = await collect(connection.machine, MachineServiceService.read, { path }, { deadline });
    return Buffer.concat(parts.map(({ bytes }) => bytes)).toString('utf8');
  });

/** The kubelet counts this as a crash, and starts another container after its back-off. */
export const stopContainers = (machine: ReachableMachine, component: string): Promise<void> =>
  connect(machine, async (connection, deadline) => {
    for (const { id, status } of await listContainers(connection, deadline)) {
      if (id.includes(`:${component}:`) && status === RUNNING) {
        await unary(connection.machine, MachineServiceService.restart, { ...KUBERNETES, id }, deadline);
      }
    }
  });
