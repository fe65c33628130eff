// Child process: the minimal server that the api, watch or agents benchmark compares Quorate with.
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import net from 'node:net';
import { Server, ServerCredentials } from '@grpc/grpc-js';
import Fastify from 'fastify';
import pg from 'pg';

const require = createRequire(import.meta.url);
const { ProviderServiceService } = require('../../dist/generated/proto/quorate/provider/v1/provider.js');

const CLUSTERS = `
  SELECT id, name, managed, spec #>> '{controlPlane,source,size}' AS size, spec #>> '{controlPlane,source,provider}' AS provider,
         hidden_nodes AS "hiddenNodes", spec ->> 'talosVersion' AS "talosVersion", spec ->> 'kubernetesVersion' AS "kubernetesVersion",
         running_versions AS "runningVersions", spec -> 'labels' AS labels, state,
         json_build_object('status', verdict -> 'status', 'reason', verdict -> 'reason', 'message', verdict -> 'message',
           'actor', verdict -> 'actor', 'next', verdict -> 'next', 'action', verdict -> 'action',
           'planned', coalesce(verdict -> 'planned', 'false'), 'since', verdict -> 'since') AS verdict,
         conditions, generation, observed_generation AS "observedGeneration",
         endpoint_host AS endpoint, created_at AS "createdAt", updated_at AS "updatedAt",
         delete_requested_at AS "deleteRequestedAt", expires_at AS "expiresAt", expiry ->> 'blocker' AS "expiryBlocker", pause
  FROM clusters WHERE tenant_id = $1`;
const GET = { name: 'get', text: `${CLUSTERS} AND name = $2` };
const LIST = { name: 'list', text: `${CLUSTERS} ORDER BY name LIMIT 50` };
const FIND_TOKEN = {
  name: 'token',
  text: 'SELECT tenant_id FROM api_tokens WHERE hash = $1 AND revoked_at IS NULL',
};
const SET_TENANT = { name: 'tenant', text: `SELECT set_config('app.tenant_id', $1, true)` };

/** @param {string} connectionString */
const createPool = (connectionString) => new pg.Pool({ connectionString, max: 16 });

/** /bare runs one prepared statement. /isolated also looks up the token and uses a row-level security transaction. */
async function api({ systemUrl, appUrl, actions }) {
  const [system, app] = [systemUrl, appUrl].map(createPool);
  const readers = {
    bare: ({ params }, statement, ...values) =>
      system.query({ ...statement, values: [params.tenant, ...values] }),
    async isolated({ headers }, statement, ...values) {
      const hash = createHash('sha256').update(headers.authorization.slice('Bearer '.length)).digest();
      const [{ tenant_id: tenant }] = (await system.query({ ...FIND_TOKEN, values: [hash] })).rows;
      const client = await app.connect();
      await client.query('BEGIN');
      await client.query({ ...SET_TENANT, values: [tenant] });
      const result = await client.query({ ...statement, values: [tenant, ...values] });
      await client.query('COMMIT');
      client.release();
      return result;
    },
  };
  const present = ({ rows }) => rows.map((row) => Object.assign(row, actions));
  const fastify = Fastify();
  for (const [prefix, read] of Object.entries(readers)) {
    fastify.get(`/${prefix}/:tenant/clusters`, async (request) => ({
      items: present(await read(request, LIST)),
    }));
    fastify.get(
      `/${prefix}/:tenant/clusters/:name`,
      async (request) => present(await read(request, GET, request.params.name))[0],
    );
  }
  await fastify.listen({ host: '127.0.0.1', port: 0 });
  return fastify.server.address().port;
}

/** On each notification, reads the cluster once and writes the same bytes to every stream of its tenant. */
async function watch({ systemUrl, actions }) {
  const pool = createPool(systemUrl);
  const streams = new Map();
  const listener = await pool.connect();
  listener.on('notification', async ({ payload }) => {
    const [tenant, name] = payload.split(' ');
    const [row] = (await pool.query({ ...GET, values: [tenant, name] })).rows;
    const frame = { type: 'MODIFIED', kind: 'Cluster', id: row.id, object: { ...row, ...actions } };
    const bytes = Buffer.from(`event: MODIFIED\ndata: ${JSON.stringify(frame)}\n\n`);
    for (const response of streams.get(`/${tenant}`)) response.write(bytes);
  });
  await listener.query('LISTEN bench_changes');
  const server = createServer(({ url }, response) => {
    streams.set(url, [...(streams.get(url) ?? []), response]);
    response.writeHead(200, { 'content-type': 'text/event-stream' }).write('event: BOOKMARK\ndata: {}\n\n');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server.address().port;
}

/** Mutual TLS and constant responses, with no database. The listen backlog is the same as Quorate's. */
async function agents({ clientCa, cert, key }) {
  const server = new Server({ 'grpc.enable_channelz': 0 });
  server.addService(ProviderServiceService, {
    pollMachineRequests: ({ request: { waitSeconds } }, done) =>
      waitSeconds === 0 ? done(null, { work: [] }) : setTimeout(done, waitSeconds * 1000, null, { work: [] }),
    renewLease: ({ request: { fencingToken } }, done) =>
      done(null, { lease: { fencingToken, expiresAt: new Date(), durationSeconds: 60 } }),
  });
  const pair = { cert_chain: Buffer.from(cert), private_key: Buffer.from(key) };
  const injector = server.createConnectionInjector(
    ServerCredentials.createSsl(Buffer.from(clientCa), [pair], true),
  );
  const listener = net.createServer((socket) => injector.injectConnection(socket));
  await once(listener.listen({ host: '127.0.0.1', port: 0, backlog: 10_000 }), 'listening');
  return listener.address().port;
}

process.once('disconnect', () => process.exit());
process.on('message', async (message) => {
  const { user, system } = process.cpuUsage();
  process.send(
    message === 'cpu' ? (user + system) / 1e6 : await { api, watch, agents }[message.kind](message.options),
  );
});
