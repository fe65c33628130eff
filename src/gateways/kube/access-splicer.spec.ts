/** Connections to an access name hold a slot of their cluster, and give it back however they end. */
import { once } from 'node:events';
import { connect as connectTcp, createServer, type AddressInfo, type Socket } from 'node:net';
import { PassThrough, Duplex } from 'node:stream';
import { connect, type ConnectionOptions } from 'node:tls';
import { startIdentityApiServer, type IdentityApiServer } from '../../../test/fakes/identity-api-server';
import { useIdleClock } from '../../../test/support/idle-clock';
import { poll } from '../../../test/support/poll';
import { CertificateAuthority } from '../../infrastructure/pki/certificate-authority';
import { StoredAccessCa } from '../../infrastructure/pki/stored-access-ca';
import type { SecretRepository } from '../../reconcile/ports/secret.repository';
import { AccessChecks } from './access-checks';
import { AccessSplicer } from './access-splicer';
import type { AccessRepository } from './access.repository';
import { KubeGateway } from './kube-gateway';

useIdleClock();

const HOST = 'shop.test';
const emptyStore = {
  get: () => Promise.resolve(undefined),
  putIfAbsent: (_: string, value: Uint8Array) => Promise.resolve(value),
} as unknown as SecretRepository;

let server: IdentityApiServer;
let endpoint: string;
let gateway: KubeGateway;
let tls: ConnectionOptions & { readonly port: number };

beforeEach(async () => {
  const now = new Date();
  const pair = await CertificateAuthority.create({ kind: 'p256', organization: 'kubernetes', now });
  const clusterCa = await CertificateAuthority.load(pair);
  server = await startIdentityApiServer();
  endpoint = server.endpoint;
  server.use(
    await clusterCa.issue({ commonName: 'api', dnsNames: [HOST], usage: 'server', now, ttlMs: 3_600_000 }),
    pair.crt,
  );
  const clusters = new Map([[HOST, { id: 'c', isDeleting: false, secretsRevision: 0 }]]);
  const repository: AccessRepository = {
    read: () => Promise.resolve({ tokens: new Map(), clusters }),
    trustedCas: () => Promise.resolve(pair.crt),
  };
  const routes = {
    allowedClients: () => Promise.resolve(new Map<string, string[]>()),
    preload: () => Promise.resolve(),
    requestProbe: () => Promise.resolve(),
    ports: () => Promise.resolve(new Map<number, string>()),
    resolve: () => Promise.resolve([endpoint]),
  };
  const ca = new StoredAccessCa(emptyStore, () => now);
  const warn = (): void => undefined;
  gateway = new KubeGateway(routes, new AccessSplicer(ca, new AccessChecks(repository, ca, warn), warn), {
    host: '127.0.0.1',
    port: 0,
    maxConnections: 100,
    connectionsPerCluster: 1,
    unauthenticatedMs: 500,
  });
  tls = {
    host: '127.0.0.1',
    port: await gateway.start(),
    servername: `access-${HOST}`,
    ca: await ca.caPem(),
  };
});
afterEach(async () => {
  await gateway.stop();
  server.close();
});

/** Sends a request, and leaves the connection open if its version of HTTP does. */
async function request(version: '1.0' | '1.1', more: ConnectionOptions = {}): Promise<Duplex> {
  const socket = connect({ ...tls, ...more });
  socket.write(`GET / HTTP/${version}\r\nhost: kubernetes\r\n\r\n`);
  await once(socket, 'data');
  return socket.on('error', () => undefined).resume();
}

const untilSlotIsFree = (): Promise<Duplex> =>
  poll('the slot is free', () => request('1.0'), { withinMs: 60_000, everyMs: 10, retriesErrors: true });

test.each(['end', 'destroy'] as const)(
  'a connection without an identity holds its slot until its %s',
  async (how) => {
    const first = await request('1.1');
    await expect(request('1.1')).rejects.toThrow('internal error');
    first[how]();
    await untilSlotIsFree();
  },
);

test('a connection that the API server closes frees its slot', async () => {
  await request('1.0');
  await untilSlotIsFree();
});

test("a client that rejects the gateway's certificate frees its slot", async () => {
  await expect(request('1.1', { ca: [] })).rejects.toThrow('certificate');
  await untilSlotIsFree();
});

test('a client that does not finish its handshake is disconnected', async () => {
  const hello = new PassThrough();
  const client = connect({ ...tls, socket: Duplex.from({ readable: new PassThrough(), writable: hello }) });
  const socket = connectTcp(tls.port, '127.0.0.1');
  socket.write(((await once(hello, 'data')) as [Buffer])[0]);
  await new Promise((resolve) =>
    socket
      .on('error', () => undefined)
      .resume()
      .once('close', resolve),
  );
  expect(socket.bytesRead).toBeGreaterThan(500);
  client.on('error', () => undefined).destroy();
  await untilSlotIsFree();
});

/** Routes the cluster to a machine that does not speak TLS, for as long as `work` takes. */
async function withMachine(onConnection: (socket: Socket) => void, work: () => Promise<void>): Promise<void> {
  const machine = createServer((socket) => onConnection(socket.on('error', () => undefined).resume()));
  await once(machine.listen(0, '127.0.0.1'), 'listening');
  endpoint = `127.0.0.1:${(machine.address() as AddressInfo).port}`;
  await work().finally(() => machine.close());
  endpoint = server.endpoint;
}

/** Less than the gateway's timeout for a machine's handshake, which would also close the connection. */
const BEFORE_TIMEOUT_MS = 4_500;

describe.each(['h2', 'http/1.1'])('a client of %s is disconnected, and frees its slot', (protocol) => {
  test.each<[string, number, (socket: Socket) => void]>([
    ['closes at once', BEFORE_TIMEOUT_MS, (socket) => socket.end()],
    ['resets the connection', BEFORE_TIMEOUT_MS, (socket) => socket.resetAndDestroy()],
    ['sends something other than TLS', BEFORE_TIMEOUT_MS, (socket) => socket.write('SSH-2.0-OpenSSH\r\n')],
    ['never answers', Infinity, () => undefined],
  ])('if the machine %s', async (_, limitMs, onConnection) => {
    await withMachine(onConnection, async () => {
      const began = performance.now();
      const client = connect({ ...tls, ALPNProtocols: [protocol] }).on('error', () => undefined);
      await new Promise((resolve) => client.resume().once('close', resolve));
      expect(performance.now() - began).toBeLessThan(limitMs);
    });
    await untilSlotIsFree();
  });
});

test('a client that leaves during the check for HTTP/2 leaves no connection to the machine behind', async () => {
  const closings: Promise<unknown>[] = [];
  await withMachine(
    (socket) => closings.push(new Promise((resolve) => socket.once('close', resolve))),
    async () => {
      const client = connect({ ...tls, ALPNProtocols: ['h2'] }).on('error', () => undefined);
      await poll('the check has begun', () => closings.length === 2, {
        withinMs: 60_000,
        everyMs: 1,
        retriesErrors: false,
      });
      const leftAt = performance.now();
      client.destroy();
      await Promise.all(closings);
      expect(performance.now() - leftAt).toBeLessThan(BEFORE_TIMEOUT_MS);
    },
  );
});
