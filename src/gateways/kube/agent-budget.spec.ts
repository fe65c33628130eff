/** Anyone can claim to be a konnectivity agent. Each client here names its address in a PROXY header. */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { KONNECTIVITY_ALPN } from '../../domain/konnectivity/konnectivity';
import { KubeGateway, type GatewayOptions } from './kube-gateway';

// The konnectivity server's port is fixed, so both kinds of connection are sent to one server on a free port.
jest.mock('./route-hello', () => ({
  ...jest.requireActual<object>('./route-hello'),
  upstreamsFor: (_hello: Buffer, apiServers: readonly string[]) => apiServers,
}));

const UNKNOWN_HOST = 'unknown.test';

let machine: Server;
let gateway: KubeGateway;
let port: number;

async function helloOf(servername: string, ALPNProtocols: string[]): Promise<Buffer> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connectTls({
    ...(server.address() as AddressInfo),
    host: '127.0.0.1',
    servername,
    ALPNProtocols,
  });
  const [socket] = (await once(server, 'connection')) as [Socket];
  const [hello] = (await once(socket, 'data')) as [Buffer];
  [client, socket].forEach((one) => one.on('error', () => undefined).destroy());
  server.close();
  return hello;
}

async function start(
  limits: Pick<GatewayOptions, 'maxConnections' | 'connectionsPerCluster'>,
): Promise<void> {
  machine = createServer((socket) =>
    socket
      .on('error', () => undefined)
      .resume()
      .write('served'),
  );
  await once(machine.listen(0, '127.0.0.1'), 'listening');
  const directory = {
    allowedClients: async () => new Map<string, string[]>(),
    preload: async () => undefined,
    requestProbe: async () => undefined,
    ports: async () => new Map<number, string>(),
    resolve: async (host: string) =>
      host === UNKNOWN_HOST ? [] : [`127.0.0.1:${(machine.address() as AddressInfo).port}`],
  };
  const splicer = { splice: () => Promise.reject(new Error('no test here uses an access name')) };
  gateway = new KubeGateway(directory, splicer, {
    host: '127.0.0.1',
    port: 0,
    trustedProxies: ['127.0.0.1'],
    ...limits,
  });
  port = await gateway.start();
}

afterEach(async () => {
  await gateway.stop();
  machine.close();
});

interface Attempt {
  readonly isServed: boolean;
  readonly socket: Socket;
  readonly closed: Promise<unknown>;
}

async function open(source: string, protocol: string, host = 'one.test'): Promise<Attempt> {
  const hello = await helloOf(host, [protocol]);
  const socket = connect({ host: '127.0.0.1', port }).on('error', () => undefined);
  const addresses = source.includes(':') ? `TCP6 ${source} ::1` : `TCP4 ${source} 127.0.0.1`;
  socket.write(Buffer.concat([Buffer.from(`PROXY ${addresses} 1 2\r\n`), hello]));
  const closed = new Promise((resolve) => socket.once('close', resolve));
  const first = await Promise.race([closed, new Promise((resolve) => socket.once('data', resolve))]);
  return { isServed: String(first) === 'served', socket, closed };
}

const agent = (source: string, host?: string): Promise<Attempt> => open(source, KONNECTIVITY_ALPN, host);

async function fill(sourceOf: (index: number) => string): Promise<Attempt[]> {
  const held = [await agent(sourceOf(1)), await agent(sourceOf(2)), await agent(sourceOf(3))];
  expect(held.map(({ isServed }) => isServed)).toEqual([true, true, true]);
  return held;
}

describe.each([
  ["a cluster's", { maxConnections: 100, connectionsPerCluster: 3 }],
  ["the gateway's", { maxConnections: 3, connectionsPerCluster: 100 }],
])('when one source has filled %s budget for agents,', (_whose, limits) => {
  beforeEach(() => start(limits));

  test('API clients still get all of their own slots', async () => {
    await fill(() => '192.0.2.1');
    for (const _ of [1, 2, 3]) {
      expect((await open('192.0.2.1', 'h2')).isServed).toBe(true);
    }
    expect((await open('192.0.2.1', 'h2')).isServed).toBe(false);
  });

  test('an API client that closes frees its slot', async () => {
    const ended = new Promise((resolve) => machine.once('connection', (one) => one.once('close', resolve)));
    const first = await open('192.0.2.1', 'h2');
    await fill(() => '192.0.2.1');
    await Promise.all([open('192.0.2.1', 'h2'), open('192.0.2.1', 'h2')]);
    first.socket.destroy();
    await ended;
    expect((await open('192.0.2.1', 'h2')).isServed).toBe(true);
  });

  test('an agent elsewhere takes the place of its newest connection, and it cannot take that back', async () => {
    const [oldest, , newest] = await fill(() => '192.0.2.1');
    const real = await agent('198.51.100.7');
    await newest?.closed;
    expect((await agent('192.0.2.1')).isServed).toBe(false);
    expect([real.isServed, real.socket.destroyed, oldest?.socket.destroyed]).toEqual([true, false, false]);
  });

  test('the other addresses of its IPv6 /64 are refused too', async () => {
    await fill((index) => `2001:db8::${index}`);
    expect((await agent('2001:db8::4')).isServed).toBe(false);
    expect((await agent('2001:db8:0:1::1')).isServed).toBe(true);
  });

  test('a connection that it closes frees a slot', async () => {
    const ended = new Promise((resolve) => machine.once('connection', (one) => one.once('close', resolve)));
    const [first] = await fill(() => '192.0.2.1');
    first?.socket.destroy();
    await ended;
    expect((await agent('192.0.2.1')).isServed).toBe(true);
  });
});

test('when each of many sources has one connection, an agent elsewhere still gets a slot', async () => {
  await start({ maxConnections: 100, connectionsPerCluster: 3 });
  const [oldest] = await fill((index) => `192.0.2.${index}`);
  expect((await agent('198.51.100.7')).isServed).toBe(true);
  await oldest?.closed;
});

test("a full budget of one cluster leaves another cluster's agents alone", async () => {
  await start({ maxConnections: 100, connectionsPerCluster: 3 });
  await fill(() => '192.0.2.1');
  expect((await agent('192.0.2.1', 'two.test')).isServed).toBe(true);
});

test("sources that fill the gateway's budget through one cluster evict no agent of another", async () => {
  await start({ maxConnections: 5, connectionsPerCluster: 100 });
  const behindNat = [await agent('198.51.100.7', 'two.test'), await agent('198.51.100.7', 'two.test')];
  const unauthenticated = await fill((index) => `192.0.2.${index}`);
  expect((await agent('192.0.2.4')).isServed).toBe(true);
  const evicted = await Promise.race(
    [...unauthenticated, ...behindNat].map((one) => one.closed.then(() => one)),
  );
  expect(unauthenticated.indexOf(evicted)).toBe(0);
});

test("a cluster without agents gets a slot of the gateway's full budget", async () => {
  await start({ maxConnections: 3, connectionsPerCluster: 100 });
  const [, , newest] = await fill(() => '192.0.2.1');
  expect((await agent('192.0.2.1', 'two.test')).isServed).toBe(true);
  await newest?.closed;
});

test('an agent of an unknown cluster evicts nobody', async () => {
  await start({ maxConnections: 3, connectionsPerCluster: 100 });
  await fill(() => '198.51.100.7');
  expect((await agent('192.0.2.1', UNKNOWN_HOST)).isServed).toBe(false);
  expect((await agent('198.51.100.7')).isServed).toBe(false);
});

test('a source that never finishes its ClientHellos keeps out neither API clients nor agents', async () => {
  await start({ maxConnections: 3, connectionsPerCluster: 100 });
  const unfinished = (await helloOf('one.test', [KONNECTIVITY_ALPN])).subarray(0, -1);
  const refusals = [1, 2, 3, 4].map(() => {
    const socket = connect({ host: '127.0.0.1', port }).on('error', () => undefined);
    socket.write(Buffer.concat([Buffer.from('PROXY TCP4 192.0.2.1 127.0.0.1 1 2\r\n'), unfinished]));
    return new Promise((resolve) => socket.once('close', resolve));
  });
  await Promise.race(refusals);
  expect((await open('198.51.100.7', 'h2')).isServed).toBe(true);
  expect((await agent('198.51.100.7')).isServed).toBe(true);
});

test('an agent connects while API clients have all of their slots', async () => {
  await start({ maxConnections: 1, connectionsPerCluster: 100 });
  expect((await open('192.0.2.1', 'h2')).isServed).toBe(true);
  expect((await agent('198.51.100.7')).isServed).toBe(true);
});

test('an agent is exempt from authorized networks, so the gateway never ends its TLS', async () => {
  await start({ maxConnections: 100, connectionsPerCluster: 100 });
  expect((await agent('192.0.2.1', 'access-one.test')).isServed).toBe(true);
});
