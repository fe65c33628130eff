import { createServer, connect as connectTls, type TLSSocket } from 'node:tls';
import { once } from 'node:events';
import { connect, createServer as createTcpServer, type AddressInfo, type Socket } from 'node:net';
import { freePort } from '../../../test/support/free-port';
import { KONNECTIVITY_ALPN } from '../../domain/konnectivity/konnectivity';
import { CertificateAuthority } from '../../infrastructure/pki/certificate-authority';
import { toStandardLabel } from '../../infrastructure/pki/pem-labels';
import { KubeGateway } from './kube-gateway';
import { readServerName } from './read-server-name';
import { useIdleClock } from '../../../test/support/idle-clock';

const noPorts = {
  allowedClients: () => Promise.resolve(new Map<string, string[]>()),
  preload: () => Promise.resolve(),
  requestProbe: () => Promise.resolve(),
  ports: () => Promise.resolve(new Map<number, string>()),
};

const noSplicer = { splice: () => Promise.reject(new Error('no test here uses an access name')) };

/** Creates a certificate that is never verified: tests identify a backend by its response. */
async function certificateOf(commonName: string): Promise<{ key: string; cert: string }> {
  const now = new Date();
  const ca = await CertificateAuthority.load(await CertificateAuthority.create({ kind: 'p256', now }));
  const { crt, key } = await ca.issue({ commonName, usage: 'server', now, ttlMs: 3_600_000 });
  return { key: toStandardLabel(key), cert: crt };
}

/** Starts a TLS server that sends its own name. */
async function backend(name: string): Promise<{ endpoint: string; close(): void }> {
  const server = createServer(await certificateOf(name), (socket: TLSSocket) =>
    socket.end(`hello from ${name}`),
  );
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { endpoint: `127.0.0.1:${(server.address() as AddressInfo).port}`, close: () => server.close() };
}

function ask(port: number, servername: string, ALPNProtocols?: string[]): Promise<string> {
  return new Promise((resolve) => {
    let text = '';
    const socket = connectTls({
      host: '127.0.0.1',
      port,
      servername,
      ALPNProtocols,
      rejectUnauthorized: false,
    });
    socket.on('data', (chunk: Buffer) => (text += chunk.toString()));
    socket.on('error', (error) => {
      resolve(`error: ${error.message}`);
    });
    socket.on('close', () => {
      resolve(text);
    });
  });
}

test('routes each server name to its cluster, skips machines that are down, and refuses unknown names', async () => {
  const one = await backend('one');
  const two = await backend('two');
  const routes: Record<string, string[]> = {
    'one.test': [one.endpoint],
    'two.test': ['127.0.0.1:1', two.endpoint],
    'down.test': ['127.0.0.1:1'],
  };
  const gateway = new KubeGateway(
    { ...noPorts, resolve: (host) => Promise.resolve(routes[host] ?? []) },
    noSplicer,
    { host: '127.0.0.1', port: 0, maxConnections: 100, connectionsPerCluster: 100 },
  );
  const port = await gateway.start();
  try {
    expect(await ask(port, 'one.test')).toBe('hello from one');
    expect(await ask(port, 'TWO.test')).toBe('hello from two');
    expect(await ask(port, 'other.test')).toMatch(/error: .*unrecognized name/);
    expect(await ask(port, '')).toMatch(/error: .*unrecognized name/);
    expect(await ask(port, 'down.test')).toMatch(/error: .*internal error/);
  } finally {
    await gateway.stop();
    one.close();
    two.close();
  }
});

test('a machine that does not accept starts a probe; a refused client, an agent or a served client starts none', async () => {
  const up = await backend('up');
  const down = `127.0.0.1:${await freePort()}`;
  const routes: Record<string, string[]> = {
    'up.test': [up.endpoint, down],
    'partly.test': [down, up.endpoint],
    'down.test': [down],
    'private.test': [down],
    'agent.test': ['127.0.0.1:no-port'],
  };
  const probed: string[] = [];
  const gateway = new KubeGateway(
    {
      ...noPorts,
      allowedClients: () => Promise.resolve(new Map([['private.test', ['192.0.2.0/24']]])),
      resolve: (host) => Promise.resolve(routes[host] ?? []),
      requestProbe: (host) => Promise.resolve(void probed.push(host)),
    },
    noSplicer,
    { host: '127.0.0.1', port: 0, maxConnections: 100, connectionsPerCluster: 100 },
  );
  const port = await gateway.start();
  try {
    for (const host of ['up.test', 'partly.test', 'down.test', 'private.test', 'other.test']) {
      await ask(port, host);
    }
    expect(await ask(port, 'agent.test', [KONNECTIVITY_ALPN])).toMatch(/internal error/);
    expect(probed).toEqual(['partly.test', 'down.test']);
  } finally {
    await gateway.stop();
    up.close();
  }
});

test('the connection limit applies per cluster, and a closed connection frees a slot', async () => {
  const quiet = createTcpServer().listen(0, '127.0.0.1');
  await once(quiet, 'listening');
  const gateway = new KubeGateway(
    { ...noPorts, resolve: () => Promise.resolve([`127.0.0.1:${(quiet.address() as AddressInfo).port}`]) },
    noSplicer,
    { host: '127.0.0.1', port: 0, maxConnections: 100, connectionsPerCluster: 2 },
  );
  const port = await gateway.start();
  /** Opens a connection through the gateway and returns both of its ends. */
  const open = async (servername: string): Promise<{ client: TLSSocket; machine: Socket }> => {
    const arrived = once(quiet, 'connection') as Promise<[Socket]>;
    const client = connectTls({ host: '127.0.0.1', port, servername, rejectUnauthorized: false });
    client.on('error', () => undefined);
    const [machine] = await arrived;
    return { client, machine: machine.resume() };
  };
  const first = await open('one.test');
  await open('one.test');
  await open('two.test');
  expect(await ask(port, 'one.test')).toMatch(/error: .*internal error/);
  const ended = new Promise((resolve) => first.machine.once('close', resolve));
  first.client.destroy();
  await ended;
  await open('one.test');
  await gateway.stop();
  quiet.close();
});

test('a non-TLS connection is closed at once', async () => {
  const gateway = new KubeGateway({ ...noPorts, resolve: () => Promise.resolve([]) }, noSplicer, {
    host: '127.0.0.1',
    port: 0,
    maxConnections: 100,
    connectionsPerCluster: 100,
  });
  const port = await gateway.start();
  const socket = connect({ host: '127.0.0.1', port });
  socket.write('GET / HTTP/1.1\r\n\r\n');
  await new Promise((resolve) => socket.once('close', resolve));
  await gateway.stop();
  expect(socket.bytesRead).toBe(0);
});

async function helloOf(servername: string): Promise<Buffer> {
  return new Promise((resolve) => {
    const server = createTcpServer((socket) => {
      socket.once('data', (chunk: Buffer) => {
        socket.destroy();
        server.close();
        resolve(chunk);
      });
    }).listen(0, '127.0.0.1', () => {
      const { port } = server.address() as AddressInfo;
      connectTls({ host: '127.0.0.1', port, servername }).on('error', () => undefined);
    });
  });
}

interface SmallGateway {
  readonly unauthenticatedMs?: number;
  readonly resolve: () => Promise<string[]>;
}

describe('an unauthenticated client', () => {
  useIdleClock();

  /** Starts a gateway that allows one connection per cluster, and returns it with a function that stops it. */
  async function small({ unauthenticatedMs = 5000, resolve }: SmallGateway) {
    const options = {
      host: '127.0.0.1',
      port: 0,
      maxConnections: 100,
      connectionsPerCluster: 1,
      unauthenticatedMs,
    };
    const gateway = new KubeGateway({ ...noPorts, resolve }, noSplicer, options);
    return { port: await gateway.start(), stop: () => gateway.stop() };
  }

  it('is disconnected at the timeout while it trickles its ClientHello', async () => {
    const { port, stop } = await small({ unauthenticatedMs: 50, resolve: () => Promise.resolve([]) });
    const hello = await helloOf('other.test');
    const socket = connect({ host: '127.0.0.1', port }).on('error', () => undefined);
    let at = 0;
    const trickle = setInterval(() => socket.write(hello.subarray(at, ++at)), 10);
    await new Promise((resolve) => socket.resume().once('close', resolve));
    clearInterval(trickle);
    await stop();
    expect(at).toBeLessThan(hello.length);
  });

  it('is disconnected after a refusal if it keeps the connection open', async () => {
    const { port, stop } = await small({ unauthenticatedMs: 50, resolve: () => Promise.resolve([]) });
    // The gateway's timer starts with the connection, so the ClientHello must be ready by then.
    const hello = await helloOf('other.test');
    const socket = connect({ host: '127.0.0.1', port, allowHalfOpen: true }).on('error', () => undefined);
    socket.write(hello);
    await once(socket.resume(), 'end');
    // Keep writing, because a client notices a closed connection only when it writes.
    const more = setInterval(() => socket.write('more'), 10);
    await new Promise((resolve) => socket.once('close', resolve));
    clearInterval(more);
    await stop();
  });

  it('that disconnects during the cluster lookup holds no connection slot', async () => {
    const machine = await backend('one');
    const lookups: (() => void)[] = [];
    let asked = (): void => undefined;
    const { port, stop } = await small({
      resolve: () =>
        new Promise((resolve) => {
          lookups.push(() => resolve([machine.endpoint]));
          asked();
        }),
    });
    const hello = await helloOf('one.test');
    const isAsked = new Promise<void>((resolve) => (asked = resolve));
    const socket = connect({ host: '127.0.0.1', port }).on('error', () => undefined);
    socket.write(hello);
    await isAsked;
    socket.resetAndDestroy();
    await new Promise((resolve) => socket.once('close', resolve));
    asked = () => lookups.forEach((answer) => answer());
    expect(await ask(port, 'one.test')).toBe('hello from one');
    await stop();
    machine.close();
  });
});

test('a truncated ClientHello is never rejected, and a complete one gives its server name', async () => {
  const hello = await helloOf('a.clusters.test');
  expect(readServerName(hello)).toEqual({ kind: 'name', host: 'a.clusters.test' });
  for (let length = 0; length < hello.length; length++) {
    expect(['more', 'name']).toContain(readServerName(hello.subarray(0, length)).kind);
  }
});

test('a corrupted ClientHello never throws', async () => {
  const hello = await helloOf('a.clusters.test');
  for (let at = 0; at < hello.length; at++) {
    const damaged = Buffer.from(hello);
    damaged[at] = 255 - (damaged[at] ?? 0);
    expect(() => readServerName(damaged)).not.toThrow();
  }
});
