// 2,000 agents, each with its own provider, certificate and connection, against bare grpc-js with mutual TLS.
// They poll without waiting, then each takes a lease and long-polls, then all reconnect at once and renew the lease.
import { randomUUID } from 'node:crypto';
import { createRequire } from 'node:module';
import { createSecureContext } from 'node:tls';
import { sleep } from './installation.mjs';
import { connectGrpc } from './load/clients.mjs';
import { compare, reportRatio, withBaseline } from './load/compare.mjs';
import { createTenants, withInstallation } from './load/tenants.mjs';
import { progress, report } from './measure.mjs';

const require = createRequire(import.meta.url);
require('reflect-metadata');
const { createCertificateRequest } = require('../dist/agent/sdk/agent-identity.js');
const { ProviderServiceService: RPC } = require('../dist/generated/proto/quorate/provider/v1/provider.js');
const { CertificateAuthority } = require('../dist/infrastructure/pki/certificate-authority.js');

const TENANTS = 20;
const SETUP_BATCH = 50;
const LEASE_MS = 60_000;
const RETRY_MS = 1000;
const ADD_PROVIDER = `
  WITH p AS (INSERT INTO providers (id, tenant_id, name) VALUES ($1::uuid, $2, $1::uuid))
  INSERT INTO provider_join_tokens (id, tenant_id, provider_id, hash) VALUES ($1, $2, $1, sha256($3))`;
/** One request per provider, with the provider's ID. */
const ADD_REQUESTS = `
  WITH p AS (SELECT id, tenant_id FROM providers WHERE id = ANY($1)),
  s AS (INSERT INTO machine_request_sets (id, tenant_id, cluster_id, machine_set_id, provider_id, name, replicas, shape)
        SELECT id, tenant_id, id, id, id, id, 1, '{}' FROM p)
  INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec)
  SELECT id, tenant_id, id, id, id, id, '{"shape": {"cpus": 1, "memoryBytes": 1, "diskBytes": 1}, "talosVersion": "1.13.9"}' FROM p`;
const RENEWED_LEASES = `
  SELECT FROM machine_requests r
  JOIN unnest($1::uuid[], $2::uuid[], $3::bigint[], $4::timestamptz[]) AS claim(id, holder, token, expires_at) USING (id)
  WHERE lease_holder = holder AND fencing_token = token
    AND lease_expires_at > greatest(now(), claim.expires_at + interval '1 millisecond')`;

const poll = (connection, waitSeconds = 0) =>
  connection.call(RPC.pollMachineRequests, { waitSeconds, maxRequests: 10 });
const renew = ({ connection, agent: { id, fencingToken } }) =>
  connection.call(RPC.renewLease, { requestId: id, fencingToken });

/** @type {<T, R>(items: T[], work: (item: T) => Promise<R>) => Promise<R[]>} */
async function inBatches(items, work) {
  const results = [];
  while (results.length < items.length)
    results.push(...(await Promise.all(items.slice(results.length, results.length + SETUP_BATCH).map(work))));
  return results;
}

async function registerAgents(database, port, ca, count) {
  progress(`Registering ${count} agents`);
  const tenants = await createTenants(database, TENANTS, 0);
  const { keyPem: key, certificateRequestPem } = await createCertificateRequest('bench');
  const registration = {
    certificateRequestPem,
    agentName: 'bench',
    softwareVersion: '1',
    contractVersions: [],
  };
  const connection = connectGrpc(port, createSecureContext({ ca }));
  return inBatches([...Array(count).keys()], async (n) => {
    const id = randomUUID();
    const joinToken = `qj_${randomUUID()}`;
    await database.query(ADD_PROVIDER, [id, tenants[n % TENANTS].id, Buffer.from(joinToken)]);
    const { agentId, certificatePem: cert } = await connection.call(RPC.register, {
      ...registration,
      joinToken,
    });
    return { id, agentId, tls: createSecureContext({ ca, key, cert }) };
  }).finally(connection.close);
}

async function connectAll({ port, cpuSeconds }, agents) {
  progress(`Connecting ${agents.length} agents`);
  const clients = await inBatches(agents, async (agent) => {
    const connection = connectGrpc(port, agent.tls);
    await poll(connection);
    return { agent, connection };
  });
  return {
    port,
    cpuSeconds,
    clients,
    calls: clients.map(
      ({ connection }) =>
        () =>
          poll(connection),
    ),
  };
}

/** Leaves every agent in a long poll. Returns the server's CPU use meanwhile. */
async function measureIdle({ clients, cpuSeconds }, idleMs) {
  progress('Waiting in long polls');
  let ended = 0;
  const onEnd = () => (ended += 1);
  await inBatches(clients, ({ connection }) => {
    poll(connection, 50).then(onEnd, onEnd);
    return poll(connection);
  });
  const cpuBefore = await cpuSeconds();
  const start = performance.now();
  await sleep(idleMs);
  const cpuMs = ((await cpuSeconds()) - cpuBefore) * 1000;
  if (ended > 0) throw new Error(`${ended} long polls ended early.`);
  return `${((100 * cpuMs) / (performance.now() - start)).toFixed(1)}%`;
}

/** The time until every agent has reconnected, renewed its lease and polled. The server never renews an expired lease. */
async function reconnectAll({ port, clients }) {
  progress('Reconnecting all agents at once');
  const start = performance.now();
  let retries = 0;
  const reconnect = async (client) => {
    client.connection.close();
    client.connection = connectGrpc(port, client.agent.tls);
    try {
      await Promise.all([renew(client), poll(client.connection)]);
    } catch (error) {
      if (performance.now() - start > LEASE_MS) throw error;
      if (retries++ === 0) progress(`Retrying: ${error.message}`);
      await sleep(RETRY_MS);
      await reconnect(client);
    }
  };
  await Promise.all(clients.map(reconnect));
  return { seconds: (performance.now() - start) / 1000, retries };
}

async function measure(database, agents, [ours, bare], { idleMs, ...size }) {
  const column = (field) => agents.map((agent) => agent[field]);
  const rates = await compare('Polling', [ours, bare], size);
  progress('Claiming a request for each agent');
  await database.query(ADD_REQUESTS, [column('id')]);
  await inBatches(ours.clients, async ({ agent, connection }) => {
    const [{ requestId }] = (await poll(connection)).work;
    Object.assign(agent, (await connection.call(RPC.claimMachineRequest, { requestId })).lease);
  });
  const idle = await measureIdle(ours, idleMs);
  progress('Renewing leases, as agents do every 20 s');
  await inBatches(ours.clients, async (client) => Object.assign(client.agent, (await renew(client)).lease));
  const { seconds, retries } = await reconnectAll(ours);
  const { rowCount: kept } = await database.query(
    RENEWED_LEASES,
    ['id', 'agentId', 'fencingToken', 'expiresAt'].map(column),
  );
  if (kept !== agents.length) throw new Error(`${agents.length - kept} leases were lost.`);
  const bareIdle = await measureIdle(bare, idleMs);
  const baseline = await reconnectAll(bare);
  return [
    reportRatio(`polls by ${agents.length} agents`, ...rates, 0.6),
    report('server CPU while all wait in a long poll, share of one core', idle, `baseline ${bareIdle}`),
    report(
      'all reconnect, renew a lease and poll',
      `${seconds.toFixed(1)} s, ${(baseline.seconds / seconds).toFixed(2)}x`,
      `baseline ${baseline.seconds.toFixed(1)} s; ${retries} retries against ${baseline.retries}; target 0.6x and 30 s`,
    ),
    report('leases renewed with the same holder and fencing token', `${kept} of ${agents.length}`),
  ];
}

export const SMOKE = { count: 3, rounds: 1, roundMs: 50, idleMs: 50 };

export function run({ count = 2000, rounds = 3, roundMs = 2000, idleMs = 6000 } = {}) {
  return withInstallation(async (installation, database) => {
    const quorate = { ...installation, port: installation.port + 1 };
    const clientCa = await (await fetch(`${installation.quickstart.url}/api/v1/provider-ca`)).text();
    const now = new Date();
    const root = await CertificateAuthority.create({ kind: 'p256', organization: 'bench', now });
    const ca = await CertificateAuthority.load(root);
    const { crt: cert, key } = await ca.issue({
      commonName: 'baseline',
      dnsNames: ['localhost'],
      usage: 'server',
      now,
      ttlMs: 3_600_000,
    });
    const agents = await registerAgents(database, quorate.port, [clientCa, root.crt], count);
    return withBaseline('agents', { clientCa, cert, key }, async (baseline) => {
      const sides = [await connectAll(quorate, agents), await connectAll(baseline, agents)];
      try {
        return await measure(database, agents, sides, { rounds, roundMs, idleMs });
      } finally {
        sides.flatMap(({ clients }) => clients).forEach(({ connection }) => connection.close());
      }
    });
  });
}
