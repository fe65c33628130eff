import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import type { AddressInfo } from 'node:net';
import { newSecrets } from '../../../test/support/simulated-cloud';
import type { SecretsBundle } from '../../domain/machine-config/secrets/secrets-bundle';
import type { MachineReading } from '../../domain/monitoring/derive-sample';
import { CertificateAuthority } from '../pki/certificate-authority';
import { apiServerAt, etcdAt, requestMetrics } from './component-request';
import { ControlPlaneCredentials } from './control-plane-credentials';
import { MachineScraper } from './machine-scraper';
import type { TLSSocket } from 'node:tls';
import { ClientIdentities } from '../talos/connection/client-identities';
import { useIdleClock } from '../../../test/support/idle-clock';
import { stall } from '../../../test/support/stall';
import { WorkerLags } from '../../domain/shared/worker-lags';

const METRICS = `# TYPE apiserver_request_total counter
apiserver_request_total{code="200",verb="GET"} 1e+02
apiserver_request_total{code="503",verb="GET"} 5 1700000000
apiserver_request_total_other 9
apiserver_request_duration_seconds_bucket{verb="GET",le="0.1"} 7
apiserver_request_duration_seconds_bucket{verb="PUT",le="0.1"} 1
apiserver_request_duration_seconds_bucket{verb="WATCH",le="0.1"} 50
process_start_time_seconds 12
go_gc_heap_live_bytes 1.5e+08
`;
type Respond = (response: ServerResponse) => unknown;
const plain: Respond = (response) => response.end(METRICS);
/** It compresses at once, because the server shares its event loop with the scraper. */
function gzipped(body: string): Respond {
  const compressed = gzipSync(body, { level: 1 });
  return (response) => response.setHeader('content-encoding', 'gzip').end(compressed);
}

/** Longer than a test may take, so that a timeout cannot pass for the refusal of a response. */
const NEVER_MS = 600_000;
const GAP = { apiReady: true, certificateExpiresAt: expect.any(Number) };

let timeoutMs: number;
let server: Server;
let secrets: SecretsBundle;
let respond: Respond;
let respondToProbe: Respond;
let requests: { url: string | undefined; socket: TLSSocket; isResumed: boolean }[];

beforeEach(() => {
  respondToProbe = (response) => response.end('ok');
  requests = [];
  timeoutMs = NEVER_MS;
});

beforeAll(async () => {
  secrets = await newSecrets();
  const ca = await CertificateAuthority.load(secrets.certs.k8s);
  const { crt, key } = await ca.issue({
    commonName: 'api',
    dnsNames: ['kubernetes'],
    usage: 'server',
    now: new Date(),
    ttlMs: 3_600_000,
  });
  server = createServer({ cert: crt, key }, ({ url }, response) => {
    const socket = response.socket as TLSSocket;
    requests.push({ url, socket, isResumed: socket.isSessionReused() });
    (url === '/readyz' ? respondToProbe : respond)(response);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
});
afterAll(() => server.close().closeAllConnections());

async function read(how: Respond, bundle = secrets): Promise<MachineReading | undefined> {
  respond = how;
  const endpoint = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const machines = [{ hostname: 'a', nodeName: 'a', talosEndpoint: endpoint, kubernetesEndpoint: endpoint }];
  const scraper = new MachineScraper(new ControlPlaneCredentials({ load: async () => bundle }), timeoutMs);
  return (
    await scraper.scrape({ clusterId: 'c', tenantId: 't', managed: true, secretsRevision: 0, machines })
  ).machines['a'];
}

test('sums the series, without the latency of watches', async () => {
  expect((await read(gzipped(METRICS)))?.api).toEqual({
    startTime: 12,
    liveHeapBytes: 150e6,
    requests: 105,
    errors: 5,
    latency: { '0.1': 8 },
  });
});

describe('repeated scrapes', () => {
  /** The server stands for each machine, under the names `hosts`. A scrape gives its readings and new connections. */
  function scraperOf(...hosts: string[]) {
    respond = gzipped(METRICS);
    const machines = hosts.map((host) => {
      const endpoint = `${host}:${(server.address() as AddressInfo).port}`;
      return { hostname: host, nodeName: host, talosEndpoint: '127.0.0.1:1', kubernetesEndpoint: endpoint };
    });
    const scraper = new MachineScraper(new ControlPlaneCredentials({ load: async () => secrets }), timeoutMs);
    const sockets = () => new Set(requests.map(({ socket }) => socket)).size;
    return async () => {
      const before = sockets();
      const scrape = await scraper.scrape({
        clusterId: 'c',
        tenantId: 't',
        managed: true,
        secretsRevision: 0,
        machines,
      });
      return { readings: Object.values(scrape.machines), opened: sockets() - before };
    };
  }

  test('of an only machine each open one connection, and see the certificate', async () => {
    const scrape = scraperOf('127.0.0.1');
    expect([await scrape(), await scrape()]).toMatchObject(Array(2).fill({ readings: [GAP], opened: 1 }));
    expect(requests.filter(({ isResumed }) => isResumed)).toEqual([]);
  });

  test('of two machines open one connection, and both after a failure', async () => {
    const scrape = scraperOf('127.0.0.1', 'localhost');
    await scrape();
    expect(await scrape()).toMatchObject({ readings: [GAP, GAP], opened: 1 });
    respondToProbe = (response) => response.writeHead(500).end();
    await scrape();
    expect((await scrape()).opened).toBe(2);
  });

  test('lose nothing if the server has closed the kept connections', async () => {
    const scrape = scraperOf('127.0.0.1', 'localhost');
    const { readings } = await scrape();
    server.closeAllConnections();
    expect((await scrape()).readings).toEqual(readings);
  });
});

test('a later request for metrics alone resumes its TLS session', async () => {
  respond = gzipped(METRICS);
  const identity = await new ClientIdentities(() => new Date()).kubernetesAdmin(secrets);
  const target = apiServerAt(`127.0.0.1:${(server.address() as AddressInfo).port}`, identity);
  const readText = async () => text((await requestMetrics(target, new AbortController().signal)).body);
  expect([await readText(), await readText()]).toEqual([METRICS, METRICS]);
  expect(requests.map(({ isResumed }) => isResumed)).toEqual([false, true]);
});

test.each<[string, Respond, boolean]>([
  ['fails', (response) => response.writeHead(500).end('[-]etcd failed'), false],
  ['breaks its connection', (response) => response.destroy(), false],
  ['has a huge body', gzipped('ok'.repeat(20_000_000)), true],
  ['closes its connection', (response) => response.setHeader('connection', 'close').end('ok'), true],
])('the metrics are still read after a probe that %s', async (_, how, apiReady) => {
  respondToProbe = how;
  expect(await read(gzipped(METRICS))).toMatchObject({ apiReady, api: { requests: 105 } });
});

test('a probe that times out while this process stalls is no downtime, and is not tried again', async () => {
  let resume = (): void => undefined;
  respondToProbe = (response) => {
    resume = stall(NEVER_MS);
    response.destroy();
  };
  await expect(read(plain).finally(() => resume())).rejects.toThrow(WorkerLags);
  expect(requests.map(({ url }) => url)).toEqual(['/readyz']);
});

test('a probe whose first connection breaks is tried again, and is no downtime', async () => {
  respondToProbe = (response) => (requests.length === 1 ? response.destroy() : response.end('ok'));
  expect(await read(gzipped(METRICS))).toMatchObject({ apiReady: true, api: { requests: 105 } });
});

test.each<[string, Respond]>([
  ['breaks off', (response) => response.write(METRICS, () => response.destroy())],
  ['is truncated', gzipped(METRICS.slice(0, -2))],
  ['is huge', gzipped(METRICS + '# padding\n'.repeat(4_000_000))],
  ['has an endless line', gzipped(`${METRICS}${'x'.repeat(1_000_000)}\n`)],
  ['has an invalid value', gzipped(`${METRICS}apiserver_request_total NaN\n`)],
  [
    'has too many buckets',
    gzipped(
      METRICS +
        Array.from(
          { length: 99 },
          (_, le) => `apiserver_request_duration_seconds_bucket{le="${le}"} 1\n`,
        ).join(''),
    ),
  ],
  ['is not metrics', gzipped('<html>\n')],
  ['is not gzip', (response) => response.setHeader('content-encoding', 'gzip').end(METRICS)],
  ['is an error', (response) => response.writeHead(500).end(METRICS)],
])('a response that %s is a gap, and no downtime', async (_, how) => {
  expect(await read(how)).toEqual(GAP);
});

describe('at the timeout', () => {
  useIdleClock();
  beforeEach(() => {
    timeoutMs = 3_000;
  });

  test.each<[string, Respond, boolean]>([
    ['is never answered', () => undefined, false],
    ['has a body that never ends', (response) => response.write('ok'), true],
  ])('the metrics are still read after a probe that %s', async (_, how, apiReady) => {
    respondToProbe = how;
    expect(await read(plain)).toMatchObject({ apiReady, api: { requests: 105 } });
  });

  test('a response that never ends is a gap, and no downtime', async () => {
    expect(await read((response) => response.write(METRICS))).toEqual(GAP);
  });
});

test("another cluster's API server is not trusted", async () => {
  expect(await read(gzipped(METRICS), await newSecrets())).toEqual({ apiReady: false });
});

test.each([
  ['1.13.9', 2379],
  ['1.14.0', 2383],
])('Talos %s serves etcd metrics on port %d', (talosVersion, port) => {
  expect(etcdAt('a:50000', { clientPort: 2379, talosVersion }, { ca: '', crt: '', key: '' })).toMatchObject({
    host: 'a',
    port,
  });
});
