/** The api and providers roles on one database, and autoscalers that call the latter over mutual TLS. */
import { Client, credentials, status, type MethodDefinition } from '@grpc/grpc-js';
import { Test } from '@nestjs/testing';
import { PlatformModule } from '../../src/app/platform.module';
import { ProvidersRoleModule } from '../../src/app/providers.module';
import { providerIdOf } from '../../src/domain/autoscaling/autoscaler-identity';
import { CloudProviderService } from '../../src/generated/proto/autoscaler/externalgrpc';
import { IssuedAutoscalerCertificates } from '../../src/infrastructure/pki/issued-autoscaler-certificates';
import { readClusterRecords } from '../../src/database/statements/read-cluster-records';
import { rowsOf } from '../../src/database/statements/read-cluster-state';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { addRequests, addRequestSet } from '../../src/infrastructure/prisma/provision/add-machine-requests';
import type { MachineStorage } from '../../src/domain/storage/local-volumes';
import { ClusterVolumes } from '../../src/modules/clusters/ports/cluster-volumes';
import { ProviderCa } from '../../src/modules/providers/agents/provider-ca';
import { loadConfig } from '../../src/platform/config/config';
import { Lifecycle } from '../../src/platform/lifecycle/lifecycle';
import { Metrics } from '../../src/platform/metrics/metrics';
import type { ClusterRows } from '../../src/reconcile/cluster/cluster-rows';
import { SecretRepository } from '../../src/reconcile/ports/secret.repository';
import { createTestApi, managedTemplate, TENANTS, type Answered, type TestTenant } from './api';
import { freePort } from './free-port';
import { newSecrets } from './simulated-cloud';

export const WORKER_PROVIDER = 'secret-worker-fleet';
export type AutoscalerRpc = keyof typeof CloudProviderService;
type Method = Parameters<Awaited<ReturnType<typeof createTestApi>>['send']>[0];

/** Resolves to the response, or to the status name and message of a refusal. */
export type Caller = (rpc: AutoscalerRpc | { readonly path: string }, request?: object) => Promise<unknown>;

export const poolTemplate = (name: string, sizing: string, pool = 'batch'): string =>
  `${managedTemplate(name)}---\nkind: Workers\nname: ${pool}\nmachineClass: { name: small, ${sizing} }\n`;

export async function createAutoscalerFixture() {
  const api = await createTestApi();
  const port = await freePort();
  const config = loadConfig({
    DATABASE_URL: api.database.appUrl,
    DATABASE_SYSTEM_URL: api.database.systemUrl,
    SECRETS_KEY: Buffer.alloc(32, 7).toString('base64'),
    LOG_LEVEL: 'silent',
    LISTEN_HOST: '127.0.0.1',
    PROVIDER_PORT: String(port),
  });
  const imports = [PlatformModule.withConfig(config, new Metrics()), ProvidersRoleModule];
  /** What the Kubernetes API lists, by hostname. Other machines hold no volume. */
  const volumes = new Map<string, MachineStorage['volumes']>();
  const listed: Pick<ClusterVolumes, 'read'> = {
    read: async (_id, hostnames) =>
      hostnames.map((hostname) => ({
        hostname,
        hasDataDisk: false,
        volumes: volumes.has(hostname) ? volumes.get(hostname) : [],
      })),
  };
  const builder = Test.createTestingModule({ imports }).overrideProvider(ClusterVolumes).useValue(listed);
  const providers = await (await builder.compile()).init();
  await providers.get(Lifecycle).start();
  const prisma = providers.get(SystemPrisma);
  const ca = providers.get(ProviderCa);
  const secrets = await newSecrets();
  const operatorToken = await api.token('platform', 'platform-admin');
  const tokens = new Map(
    await Promise.all(TENANTS.map(async (name) => [name, await api.token(name, 'admin')] as const)),
  );
  const operator = (method: Method, path: string, body?: object): Promise<Answered> =>
    api.send(method, path, { token: operatorToken, body });
  const tenant = (name: TestTenant, method: Method, path: string, body?: object): Promise<Answered> =>
    api.send(method, `tenants/${name}/${path}`, { token: tokens.get(name), body });
  await operator('POST', 'tenants/platform/providers', { name: WORKER_PROVIDER });
  const shape = { cpus: 2, memoryBytes: 2 ** 32, diskBytes: 2 ** 35 };
  await operator('POST', 'offered-classes', {
    name: 'small',
    provider: WORKER_PROVIDER,
    ...shape,
    defaultQuota: 50,
    acceptSharedNetwork: true,
  });
  const clients: Client[] = [];
  const rows = async (id: string): Promise<ClusterRows> => rowsOf((await readClusterRecords(prisma, id))!);

  /** `identity` holds a certificate and its key. */
  async function connect(identity?: string): Promise<Caller> {
    const pem = identity === undefined ? null : Buffer.from(identity);
    const client = new Client(
      `localhost:${port}`,
      credentials.createSsl(Buffer.from(await ca.caPem()), pem, pem),
      { 'grpc.use_local_subchannel_pool': 1 },
    );
    clients.push(client);
    return (rpc, request = {}) => {
      const method = (typeof rpc === 'string' ? CloudProviderService[rpc] : rpc) as MethodDefinition<
        object,
        unknown
      >;
      return new Promise((resolve) => {
        client.makeUnaryRequest(
          method.path,
          method.requestSerialize,
          method.responseDeserialize,
          request,
          (error, response) => resolve(error === null ? response : `${status[error.code]}: ${error.details}`),
        );
      });
    };
  }

  async function autoscalerOf(
    clusterId: string,
    { revision = 0, now = new Date(), abandonments = 0 } = {},
  ): Promise<Caller> {
    const certificates = new IssuedAutoscalerCertificates(providers.get(SecretRepository), () => now);
    return connect(
      (await certificates.issue(clusterId, { ...secrets, revision }, abandonments || undefined))
        .quorateIdentity,
    );
  }

  /** Requests the pool's machines, as a reconcile with these rows does. */
  async function request({ cluster, sets }: ClusterRows): Promise<void> {
    for (const set of sets.filter(({ role }) => role === 'worker')) {
      await addRequestSet(prisma, cluster, set);
      await prisma.$transaction((tx) => addRequests(tx, cluster, set, set.replicas));
    }
  }

  return {
    api,
    ca,
    volumes,
    operator,
    tenant,
    rows,
    connect,
    autoscalerOf,
    request,

    async create(owner: TestTenant, name: string, sizing: string, pool?: string) {
      const synced = await tenant(owner, 'POST', 'templates:sync', {
        template: poolTemplate(name, sizing, pool),
      });
      expect(synced).toMatchObject({ status: 202 });
      const id = (await tenant(owner, 'GET', `clusters/${name}`)).body.id as string;
      return { id, call: await autoscalerOf(id) };
    },

    /** Gives the pool its machines, all of them ready, and returns their Nodes. */
    async provision(id: string): Promise<{ name: string; providerID: string }[]> {
      await request(await rows(id));
      const made = await api.sql.query<{ name: string; id: string }>(
        `WITH made AS (
           INSERT INTO machines (id, tenant_id, provider_id, request_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint,
                                 cluster_id, machine_set_id, hostname, facts, facts_at, history, config_applied_at)
           SELECT gen_random_uuid(), r.tenant_id, r.provider_id, r.id, r.name, 'machine.test:50000', 'machine.test:6443',
                  r.cluster_id, s.machine_set_id, r.name, $2, now(), $3, now()
           FROM machine_requests r JOIN machine_request_sets s ON s.id = r.request_set_id
           WHERE r.cluster_id = $1 AND r.phase = 'Pending' RETURNING id, request_id)
         UPDATE machine_requests r SET phase = 'Provisioned', fencing_token = 1, machine_id = made.id
         FROM made WHERE r.id = made.request_id RETURNING r.id, r.name`,
        [id, { contact: 'configured', stage: 'running', ready: true }, { healthyAt: new Date() }],
      );
      return made.rows.map((row) => ({ name: row.name, providerID: providerIdOf(row.id) }));
    },

    /** The pool's target, and the names of the machine requests that are meant to stay. */
    async pool(id: string): Promise<{ target: number | undefined; alive: string[] }> {
      const { sets, requests } = await rows(id);
      const alive = requests.filter((r) => r.deprovisionRequestedAt === undefined).map(({ name }) => name);
      return { target: sets.find(({ role }) => role === 'worker')?.replicas, alive: alive.sort() };
    },

    async close(): Promise<void> {
      clients.forEach((client) => client.close());
      await providers.get(Lifecycle).stop();
      await providers.close();
      await api.close();
    },
  };
}

export type AutoscalerFixture = Awaited<ReturnType<typeof createAutoscalerFixture>>;
