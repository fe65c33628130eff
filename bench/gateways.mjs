// The Talos proxy and the Kubernetes gateway against a direct connection to the same machine. Client, gateways and
// machine are separate processes. Both routes alternate and the medians are compared.
import { fork } from 'node:child_process';
import { createRequire } from 'node:module';
import tls from 'node:tls';
import { fileURLToPath } from 'node:url';
import { RESTRICTED_HOST, SNAPSHOT, STREAM_BYTES, VERSION } from './gateway-backends.mjs';
import { median, progress, report } from './measure.mjs';

const require = createRequire(import.meta.url);
require('reflect-metadata');
const grpc = require('@grpc/grpc-js');
const { v7 } = require('uuid');
const { CertificateAuthority } = require('../dist/infrastructure/pki/certificate-authority.js');
const { toStandardLabel } = require('../dist/infrastructure/pki/pem-labels.js');
const { callerUri } = require('../dist/modules/talos-access/talos-proxy-ca.js');

const AT_ONCE = 32;
const HOST = 'bench.clusters.test';
const HOUR = 3_600_000;

async function createCa(kind) {
  const now = new Date();
  const pair = await CertificateAuthority.create({ kind, organization: 'bench', now });
  const ca = await CertificateAuthority.load(pair);
  const issue = async (request) => {
    const { crt, key } = await ca.issue({ now, ttlMs: HOUR, ...request });
    return { ca: pair.crt, cert: crt, key: toStandardLabel(key) };
  };
  return { pair, issue };
}

const SERVER = { commonName: 'w', ipAddresses: ['127.0.0.1'], dnsNames: ['w', HOST], usage: 'server' };

async function startChild(children, given) {
  const child = fork(fileURLToPath(new URL('./gateway-backends.mjs', import.meta.url)));
  children.push(child);
  const ports = new Promise((resolve, reject) => {
    child.once('message', resolve);
    child.once('exit', () => reject(new Error(`the ${given.part} did not start`)));
  });
  child.send(given);
  return ports;
}

/** Calls one after the other, many at once, and a long stream. */
function talosClient(port, { ca, cert, key }) {
  const channel = grpc.credentials.createSsl(Buffer.from(ca), Buffer.from(key), Buffer.from(cert));
  const client = new grpc.Client(`127.0.0.1:${port}`, channel, { 'grpc.ssl_target_name_override': 'w' });
  const metadata = new grpc.Metadata();
  metadata.set('node', 'w');
  const raw = (bytes) => bytes;
  const ask = () =>
    new Promise((resolve, reject) =>
      client.makeUnaryRequest(VERSION, raw, raw, Buffer.alloc(0), metadata, (error) =>
        error ? reject(error) : resolve(),
      ),
    );
  const download = async () => {
    let received = 0;
    for await (const piece of client.makeServerStreamRequest(SNAPSHOT, raw, raw, Buffer.alloc(0), metadata))
      received += piece.length;
    if (received !== STREAM_BYTES) throw new Error(`${received} bytes came of ${STREAM_BYTES}`);
  };
  return { ask, download, close: () => client.close() };
}

function kubernetesClient(port, servername = HOST) {
  const connect = () =>
    new Promise((resolve, reject) => {
      const options = { host: '127.0.0.1', port, servername, rejectUnauthorized: false };
      const socket = tls.connect(options, () => resolve(socket.setNoDelay(true)));
      socket.once('error', reject);
    });
  let kept;
  return {
    async ask() {
      kept ??= await connect();
      const answered = new Promise((resolve) => kept.once('data', resolve));
      kept.write('ping');
      await answered;
    },
    handshake: async () => (await connect()).destroy(),
    async download() {
      const socket = await connect();
      socket.write('s');
      let received = 0;
      await new Promise((resolve) =>
        socket.on('data', (piece) => (received += piece.length) >= STREAM_BYTES && resolve()),
      );
      socket.destroy();
    },
    close: () => kept?.destroy(),
  };
}

async function latency(ask, calls) {
  const times = [];
  for (let call = 0; call < calls; call += 1) {
    const began = performance.now();
    await ask();
    times.push(performance.now() - began);
  }
  return median(times);
}

async function callsPerSecond(ask, calls) {
  let left = calls * 4;
  const began = performance.now();
  await Promise.all(
    Array.from({ length: AT_ONCE }, async () => {
      while (left-- > 0) await ask();
    }),
  );
  return (calls * 4000) / (performance.now() - began);
}

async function megabytesPerSecond(download) {
  const began = performance.now();
  await download();
  return STREAM_BYTES / 1000 / (performance.now() - began);
}

/** Each measure of both ways, taken in turns. */
async function compare(measure, direct, through, { rounds, calls }) {
  const taken = { direct: [], through: [] };
  await measure(direct, calls);
  await measure(through, calls);
  for (let round = 0; round < rounds; round += 1) {
    taken.direct.push(await measure(direct, calls));
    taken.through.push(await measure(through, calls));
  }
  const a = median(taken.direct);
  const b = median(taken.through);
  return { a, b, ratio: `${(b / a).toFixed(2)}x` };
}

async function measureGateway(gateway, direct, through, severalAtOnce, size) {
  progress(`Measuring ${gateway}`);
  const rows = [];
  const ms = await compare(latency, direct.ask, through.ask, size);
  const remark = `direct ${ms.a.toFixed(2)} ms; target 1.5x`;
  rows.push(report(`${gateway}: one call, p50`, `${ms.b.toFixed(2)} ms, ${ms.ratio}`, remark));
  if (severalAtOnce) {
    const rate = await compare(callsPerSecond, direct.ask, through.ask, size);
    rows.push(
      report(
        `${gateway}: calls/s, ${AT_ONCE} at once`,
        `${rate.b.toFixed(0)}, ${rate.ratio}`,
        `direct ${rate.a.toFixed(0)}`,
      ),
    );
  }
  const mb = await compare(megabytesPerSecond, direct.download, through.download, size);
  const flow = `direct ${mb.a.toFixed(0)} MB/s; target 0.5x`;
  rows.push(report(`${gateway}: stream`, `${mb.b.toFixed(0)} MB/s, ${mb.ratio}`, flow));
  return rows;
}

async function measureAuthorizedNetworks(port, size) {
  progress('Measuring authorized networks');
  const [open, restricted] = [HOST, RESTRICTED_HOST].map((host) => kubernetesClient(port, host).handshake);
  const rate = await compare(callsPerSecond, open, restricted, size);
  return report(
    'kube-gateway: connections/s with 100 authorized networks',
    `${rate.b.toFixed(0)}, ${rate.ratio}`,
    `without any ${rate.a.toFixed(0)}; target 0.9x`,
  );
}

export const SMOKE = { rounds: 1, calls: 10 };

export async function run({ rounds = 5, calls = 300 } = {}) {
  const children = [];
  const clients = [];
  try {
    const os = await createCa('ed25519');
    const proxyCa = await createCa('p256');
    const id = { tenantId: v7(), clusterId: v7(), tokenId: v7() };
    const principal = { ...id, name: 'bench', tenantName: 'bench', role: 'operator', isPlatform: false };
    const machine = await startChild(children, { part: 'machine', ...(await os.issue(SERVER)) });
    const gateways = await startChild(children, {
      part: 'gateways',
      ...id,
      principal,
      machine,
      bundle: { certs: { os: os.pair } },
      proxyTls: await proxyCa.issue(SERVER),
    });
    const admin = await os.issue({ organizations: ['os:admin'], usage: 'client' });
    const caller = await proxyCa.issue({ uris: [callerUri(id)], usage: 'client' });
    clients.push(
      talosClient(machine.talos, admin),
      talosClient(gateways.talos, caller),
      kubernetesClient(machine.kubernetes),
      kubernetesClient(gateways.kubernetes),
    );
    const [talos, proxied, kubernetes, passed] = clients;
    return [
      ...(await measureGateway('talos-proxy', talos, proxied, true, { rounds, calls })),
      ...(await measureGateway('kube-gateway', kubernetes, passed, false, { rounds, calls })),
      await measureAuthorizedNetworks(gateways.kubernetes, { rounds, calls: Math.ceil(calls / 2) }),
    ];
  } finally {
    clients.forEach((client) => client.close());
    children.forEach((child) => child.disconnect());
  }
}
