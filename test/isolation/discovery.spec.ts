/** The discovery RPCs over real gRPC, with two replicas on one database. */
import { credentials, Metadata, status } from '@grpc/grpc-js';
import { Client } from 'pg';
import { PLACEHOLDER_SECRETS } from '../../src/domain/machine-config/render/placeholder-secrets';
import { clusterKeyOf } from '../../src/gateways/discovery/affiliate.repository';
import { startDiscoveryServer } from '../../src/gateways/discovery/discovery-server';
import { DiscoveryService } from '../../src/gateways/discovery/discovery-service';
import {
  ClusterClient,
  ClusterService,
  type AffiliateUpdateRequest,
  type WatchResponse,
} from '../../src/generated/proto/talos/discovery/discovery';
import {
  DISCOVERY_CHANNEL,
  PrismaAffiliateRepository,
} from '../../src/infrastructure/prisma/discovery/prisma-affiliate.repository';
import { PgNotifications } from '../../src/infrastructure/prisma/pg-notifications';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { newId } from '../../src/platform/ids';
import { unary } from '../../src/platform/plumbing/grpc-unary';
import { maintenanceCertificate } from '../../src/simulator/pki/certificates';
import { createTestDatabase, type TestDatabase } from '../support/database';

let database: TestDatabase;
let sql: Client;
let prisma: SystemPrisma;
let now = Date.now();
let one: Replica;
let two: Replica;
const cleanups: (() => unknown)[] = [];
type Replica = Awaited<ReturnType<typeof startReplica>>;

async function startReplica(trustedProxies: string[] = [], tls?: { cert: string; key: string }) {
  const changes = new PgNotifications(database.systemUrl, DISCOVERY_CHANNEL);
  await changes.start();
  const service = new DiscoveryService({
    affiliates: new PrismaAffiliateRepository(prisma, () => new Date(now)),
    secrets: {
      load: async (id) => ({ ...PLACEHOLDER_SECRETS, cluster: { id: `secret-${id}`, secret: '' } }),
    },
    changes,
    trustedProxies,
    onFault: () => undefined,
    now: () => new Date(now),
  });
  const listener = await startDiscoveryServer(service, {
    host: '127.0.0.1',
    port: 0,
    tls: tls && (() => tls),
  });
  const trust = tls
    ? credentials.createSsl(null, null, null, { rejectUnauthorized: false })
    : credentials.createInsecure();
  const client = new ClusterClient(`127.0.0.1:${listener.port}`, trust, {
    'grpc.ssl_target_name_override': 'localhost',
  });
  cleanups.push(
    () => client.close(),
    () => listener.close(),
    () => changes.stop(),
  );
  const deadline = () => Date.now() + 20_000;
  return {
    service,
    hello: (clusterId: string) =>
      new Promise((resolve, reject) => {
        const headers = Metadata.fromHttp2Headers({ 'x-forwarded-for': '192.0.2.1, 198.51.100.7' });
        client.hello({ clusterId, clientVersion: '' }, headers, (error, reply) =>
          error ? reject(error) : resolve(reply.clientIp.join('.')),
        );
      }),
    affiliateUpdate: (clusterId: string, fields: Partial<AffiliateUpdateRequest> = {}) =>
      unary(
        client,
        ClusterService.affiliateUpdate,
        {
          clusterId,
          affiliateId: 'a',
          affiliateData: Buffer.from('data'),
          affiliateEndpoints: [],
          ttl: { seconds: 1800n, nanos: 0 },
          ...fields,
        },
        deadline(),
      ),
    affiliateDelete: (clusterId: string) =>
      unary(client, ClusterService.affiliateDelete, { clusterId, affiliateId: 'a' }, deadline()),
    list: async (clusterId: string) =>
      (await unary(client, ClusterService.list, { clusterId }, deadline())).affiliates,
    watch: async (clusterId: string) => {
      const stream = client
        .watch({ clusterId })
        .on('error', () => undefined)
        [Symbol.asyncIterator]();
      const next = async (): Promise<string[]> => {
        const { affiliates, deleted } = (await stream.next()).value as WatchResponse;
        return affiliates.map(({ id }) => `${deleted ? '-' : '+'}${id}`);
      };
      return { snapshot: await next(), next };
    },
  };
}

/** A cluster of a new tenant. Returns its discovery ID. */
async function createCluster(): Promise<string> {
  const id = newId();
  await sql.query(
    `INSERT INTO secrets (id, tenant_id, cluster_id, name, key_id, envelope) VALUES ($1, $1, $1, 'cluster', '', '')`,
    [id],
  );
  return `secret-${id}`;
}

/** Lets minutes pass in which the replica sweeps without a break. */
async function serveFor({ service }: Replica, minutes: number): Promise<void> {
  for (let left = minutes; left > 0; left -= 3) {
    now += 3 * 60_000;
    await service.sweep();
  }
}

beforeAll(async () => {
  database = await createTestDatabase();
  sql = new Client(database.adminUrl);
  await sql.connect();
  prisma = new SystemPrisma({ url: database.systemUrl, poolSize: 4 });
  one = await startReplica();
  two = await startReplica(['127.0.0.0/8']);
});

afterAll(async () => {
  await Promise.all(cleanups.map((cleanup) => cleanup()));
  await prisma.$disconnect();
  await sql.end();
  await database.drop();
});

test.each(Object.keys(ClusterService) as (keyof ClusterService)[])(
  '%s refuses a foreign cluster and stores nothing',
  async (rpc) => {
    await expect(one[rpc]('foreign')).rejects.toMatchObject({ code: status.PERMISSION_DENIED });
    expect(await prisma.discoveryAffiliate.count()).toBe(0);
  },
);

test('a cluster neither sees nor changes the records of another', async () => {
  const acme = await createCluster();
  const globex = await createCluster();
  const watch = await two.watch(globex);
  await one.affiliateUpdate(acme);
  await one.affiliateDelete(globex);
  await one.affiliateUpdate(globex, { affiliateId: 'g' });
  expect([watch.snapshot, await watch.next()]).toEqual([[], ['+g']]);
  expect(await two.list(acme)).toMatchObject([{ id: 'a' }]);
});

test('a watch follows deletions and expiry on another replica, and ends with its cluster', async () => {
  const cluster = await createCluster();
  await Promise.all(['a', 'b'].map((affiliateId) => one.affiliateUpdate(cluster, { affiliateId })));
  const watch = await two.watch(cluster);
  expect(watch.snapshot).toEqual(['+a', '+b']);
  await one.affiliateDelete(cluster);
  expect(await watch.next()).toEqual(['-a']);
  await one.watch(cluster);
  await serveFor(one, 30);
  expect(await watch.next()).toEqual(['-b']);
  await sql.query('DELETE FROM secrets');
  await two.service.sweep();
  await expect(watch.next()).rejects.toMatchObject({ code: status.UNAVAILABLE });
  await expect(two.hello(cluster)).rejects.toMatchObject({ code: status.PERMISSION_DENIED });
});

test('after 35 minutes without the service or its database, every record and endpoint lasts 30 more', async () => {
  const cluster = await createCluster();
  const replica = await startReplica();
  const old = Buffer.of(1);
  const current = Buffer.of(2);
  await replica.affiliateUpdate(cluster, { affiliateId: 'a', affiliateEndpoints: [old] });
  await replica.affiliateUpdate(cluster, { affiliateId: 'b', affiliateEndpoints: [old] });
  await replica.watch(cluster);
  now += 35 * 60_000;
  await replica.service.sweep();
  const restarted = await startReplica();
  expect((await restarted.watch(cluster)).snapshot).toEqual(['+a', '+b']);
  await restarted.service.sweep();
  await serveFor(replica, 27);
  await replica.affiliateUpdate(cluster, { affiliateId: 'a', affiliateEndpoints: [current] });
  expect(await replica.list(cluster)).toMatchObject([
    { id: 'a', endpoints: [old, current] },
    { id: 'b', endpoints: [old] },
  ]);
  await serveFor(replica, 3);
  expect(await replica.list(cluster)).toMatchObject([{ id: 'a', endpoints: [current] }]);
});

test('records stay while no machine of their cluster reaches the service, and expire once the cluster is deleted', async () => {
  const cluster = await createCluster();
  const replica = await startReplica();
  await replica.affiliateUpdate(cluster);
  await serveFor(replica, 33);
  expect(await replica.list(cluster)).toMatchObject([{ id: 'a' }]);
  await sql.query('DELETE FROM secrets');
  await replica.service.sweep();
  expect(await prisma.discoveryAffiliate.count({ where: { clusterKey: clusterKeyOf(cluster) } })).toBe(0);
});

test('a new process serves, over TLS, what two replicas wrote concurrently', async () => {
  const cluster = await createCluster();
  const endpoints = Array.from({ length: 10 }, (_, i) => Buffer.of(i));
  await one.affiliateUpdate(cluster);
  await Promise.all(
    endpoints.map((endpoint, i) =>
      (i % 2 ? one : two).affiliateUpdate(cluster, {
        affiliateData: undefined,
        affiliateEndpoints: [endpoint],
      }),
    ),
  );
  const { certPem: cert, keyPem: key } = await maintenanceCertificate(['127.0.0.1']);
  const restarted = await startReplica([], { cert, key });
  expect(await restarted.list(cluster)).toEqual([{ id: 'a', data: Buffer.from('data'), endpoints }]);
});

test('only a trusted proxy can name the client address', async () => {
  const cluster = await createCluster();
  expect([await one.hello(cluster), await two.hello(cluster)]).toEqual(['127.0.0.1', '198.51.100.7']);
});

test.each([
  [{ affiliateId: '' }, status.INVALID_ARGUMENT],
  [{ affiliateId: 'a\0' }, status.INVALID_ARGUMENT],
  [{ affiliateData: Buffer.alloc(2049) }, status.INVALID_ARGUMENT],
  [{ affiliateEndpoints: [Buffer.alloc(33)] }, status.INVALID_ARGUMENT],
  [{ ttl: undefined }, status.INVALID_ARGUMENT],
  [{ ttl: { seconds: 1801n, nanos: 0 } }, status.INVALID_ARGUMENT],
  [{ affiliateData: Buffer.alloc(20_000) }, status.RESOURCE_EXHAUSTED],
])('refuses invalid update %#', async (fields, code) => {
  await expect(one.affiliateUpdate(await createCluster(), fields)).rejects.toMatchObject({ code });
});

test('a full cluster can refresh and watch its records but not add one', async () => {
  const cluster = await createCluster();
  await sql.query(
    `INSERT INTO discovery_affiliates SELECT $1, n, '', '{}', '2999-01-01' FROM generate_series(1, 2048) n`,
    [clusterKeyOf(cluster)],
  );
  await one.affiliateUpdate(cluster, { affiliateId: '1' });
  await expect(one.affiliateUpdate(cluster)).rejects.toMatchObject({ code: status.RESOURCE_EXHAUSTED });
  const watches = await Promise.all(Array.from({ length: 20 }, () => one.watch(cluster)));
  expect(new Set(watches.map(({ snapshot }) => snapshot.length))).toEqual(new Set([2048]));
});
