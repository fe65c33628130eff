// Get and list clusters through the whole stack, against bare Fastify returning the same JSON from the same database.
// Each connection has its own token. Responses are not compressed.
import assert from 'node:assert/strict';
import { connectHttp } from './load/clients.mjs';
import { compare, reportRatio, withBaseline } from './load/compare.mjs';
import {
  copyCluster,
  copyName,
  createReadyCluster,
  createTenants,
  withInstallation,
} from './load/tenants.mjs';

const CLUSTERS = 50;
const CONNECTIONS_PER_TENANT = 4;
/** The path of a connection's nth request. */
const READS = {
  'get a cluster': (n) => `/clusters/${copyName(n % CLUSTERS)}`,
  [`list ${CLUSTERS} clusters`]: () => `/clusters?pageSize=${CLUSTERS}`,
};

async function readClusters({ port, prefix }, tenant, path) {
  const headers = { authorization: `Bearer ${tenant.tokens[0]}` };
  const response = await fetch(`http://127.0.0.1:${port}${prefix(tenant)}${path}`, { headers });
  assert.equal(response.status, 200);
  const body = await response.json();
  return body.items ?? [body];
}

async function measureRead(what, servers, tenants, size) {
  const pathOf = READS[what];
  const bodies = await Promise.all(servers.map((server) => readClusters(server, tenants[0], pathOf(0))));
  // The baselines send these as constants, taken from the first cluster.
  const comparable = (clusters) =>
    clusters.map((one) => ({
      ...one,
      backup: Object.keys(one.backup),
      refusedActions: JSON.stringify(one.refusedActions).length,
    }));
  for (const body of bodies.slice(1)) assert.deepEqual(comparable(body), comparable(bodies[0]));
  const connections = [];
  const sides = servers.map(({ port, prefix, cpuSeconds }) => ({
    cpuSeconds,
    calls: tenants.flatMap((tenant) =>
      tenant.tokens.map((token) => {
        const connection = connectHttp(port, token);
        let n = connections.push(connection);
        return () => connection.get(prefix(tenant) + pathOf(n++));
      }),
    ),
  }));
  try {
    const [ours, bare, isolated] = await compare(what, sides, size);
    return [
      reportRatio(`${what}, against bare Fastify`, ours, bare, 0.5),
      reportRatio(
        `${what}, against Fastify with a token lookup and row-level security`,
        ours,
        isolated,
        what === 'get a cluster' ? 0.75 : undefined,
      ),
    ];
  } finally {
    connections.forEach(({ close }) => close());
  }
}

export const SMOKE = { tenantCount: 1, rounds: 1, roundMs: 50, warmUpMs: 100 };

/** V8 keeps compiling during the server's first 5,000 requests or so, which the warm-up must cover. */
export function run({ tenantCount = 8, rounds = 5, roundMs = 2000, warmUpMs = 15_000 } = {}) {
  return withInstallation(async (installation, database) => {
    await createReadyCluster(installation);
    const tenants = await createTenants(database, tenantCount, CONNECTIONS_PER_TENANT);
    for (const { name } of tenants) await copyCluster(database, name, CLUSTERS);
    const quorate = { ...installation, prefix: ({ name }) => `/api/v1/tenants/${name}` };
    const [{ allowedActions, refusedActions, pools, follows, backup, deletionProtection, attention }] =
      await readClusters(quorate, tenants[0], `/clusters/${copyName(0)}`);
    const options = {
      systemUrl: installation.databaseUrl('quorate_system'),
      appUrl: installation.databaseUrl('quorate_app'),
      actions: { allowedActions, refusedActions, pools, follows, backup, deletionProtection, attention },
    };
    return withBaseline('api', options, async (baseline) => {
      const baselines = ['bare', 'isolated'].map((mode) => ({
        ...baseline,
        prefix: ({ id }) => `/${mode}/${id}`,
      }));
      const reports = [];
      for (const what of Object.keys(READS))
        reports.push(
          ...(await measureRead(what, [quorate, ...baselines], tenants, { rounds, roundMs, warmUpMs })),
        );
      return reports;
    });
  });
}
