// Child processes of the gateways benchmark: a machine, or both gateways. Each reports its ports and exits with its parent.
import { createRequire } from 'node:module';
import tls from 'node:tls';

const require = createRequire(import.meta.url);
require('reflect-metadata');
const grpc = require('@grpc/grpc-js');

export const VERSION = '/machine.MachineService/Version';
export const SNAPSHOT = '/machine.MachineService/EtcdSnapshot';
export const RESTRICTED_HOST = 'restricted.clusters.test';
/** What a stream carries, in pieces as Talos cuts them. */
export const STREAM_BYTES = 64 * 1024 * 1024;
const PIECE = Buffer.alloc(64 * 1024, 1);

const raw = (bytes) => bytes;
const method = (path, responseStream) => ({
  path,
  requestStream: false,
  responseStream,
  requestSerialize: raw,
  requestDeserialize: raw,
  responseSerialize: raw,
  responseDeserialize: raw,
});

async function sendStream(stream) {
  for (let sent = 0; sent < STREAM_BYTES; sent += PIECE.length) {
    if (!stream.write(PIECE)) await new Promise((resolve) => stream.once('drain', resolve));
  }
}

const listen = (server) =>
  new Promise((resolve) => server.listen(0, '127.0.0.1', () => resolve(server.address().port)));

/** The Talos and the Kubernetes API of one machine, as far as bytes go. */
async function machine({ ca, cert, key }) {
  const talos = new grpc.Server();
  talos.addService(
    { version: method(VERSION, false), snapshot: method(SNAPSHOT, true) },
    {
      version: (_, done) => done(null, Buffer.alloc(100)),
      snapshot: (call) => void sendStream(call).then(() => call.end()),
    },
  );
  const pair = { cert_chain: Buffer.from(cert), private_key: Buffer.from(key) };
  const credentials = grpc.ServerCredentials.createSsl(Buffer.from(ca), [pair], true);
  const talosPort = await new Promise((resolve, reject) =>
    talos.bindAsync('127.0.0.1:0', credentials, (error, port) => (error ? reject(error) : resolve(port))),
  );
  const kubernetes = tls.createServer({ cert, key }, (socket) => {
    socket.setNoDelay(true);
    socket.on('error', () => undefined);
    socket.on('data', (asked) => (asked.length === 1 ? void sendStream(socket) : socket.write(asked)));
  });
  return { talos: talosPort, kubernetes: await listen(kubernetes) };
}

/** Both gateways as they run, but for the database: its answers are kept for seconds, so it is not on the way of a call. */
async function gateways({ bundle, proxyTls, machine: ports, principal, tenantId, clusterId }) {
  const { TalosProxy } = require('../dist/gateways/talos-proxy/talos-proxy.js');
  const { KubeGateway } = require('../dist/gateways/kube/kube-gateway.js');
  const {
    Http2NodeConnections,
  } = require('../dist/infrastructure/talos/connection/http2-node-connections.js');
  const { TalosAdmission } = require('../dist/modules/talos-access/talos-admission.js');
  const { TalosCallers } = require('../dist/modules/talos-access/talos-callers.js');
  const node = { clusterId, names: ['w'], hostname: 'w', role: 'worker', managed: false, configured: true };
  const cluster = {
    id: clusterId,
    name: 'bench',
    nodes: [{ ...node, endpoint: `127.0.0.1:${ports.talos}` }],
  };
  const work = { run: (_, inside) => inside({ tenantId }) };
  const callers = new TalosCallers(
    { confirm: async () => principal },
    work,
    { find: async () => cluster },
    { of: async () => [] },
  );
  const proxy = new TalosProxy({
    host: '127.0.0.1',
    port: 0,
    admission: new TalosAdmission(callers, work, { append: async () => undefined }),
    machines: new Http2NodeConnections({ secrets: { load: async () => bundle }, now: () => new Date() }),
    caPem: async () => proxyTls.ca,
    certificate: async () => ({ certificatePem: proxyTls.cert, keyPem: proxyTls.key }),
    onFault: console.error,
  });
  const gateway = new KubeGateway(
    {
      preload: async () => undefined,
      requestProbe: async () => undefined,
      ports: async () => new Map(),
      // The client's network is the last of 100.
      allowedClients: async () =>
        new Map([
          [RESTRICTED_HOST, [...Array.from({ length: 99 }, (_, n) => `127.1.${n}.0/24`), '127.0.0.0/24']],
        ]),
      resolve: async () => [`127.0.0.1:${ports.kubernetes}`],
    },
    { splice: () => Promise.reject(new Error('this benchmark uses no access name')) },
    { host: '127.0.0.1', port: 0, maxConnections: 100, connectionsPerCluster: 100 },
  );
  return { talos: await proxy.start(), kubernetes: await gateway.start() };
}

if (process.send !== undefined) {
  process.once('disconnect', () => process.exit());
  process.once('message', async ({ part, ...given }) =>
    process.send(await (part === 'machine' ? machine(given) : gateways(given))),
  );
}
