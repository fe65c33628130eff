import { once } from 'node:events';
import { createServer as createProxy } from 'node:http';
import { createSecureServer } from 'node:http2';
import { connect, type AddressInfo, type Server } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { Client, status, type ServiceError } from '@grpc/grpc-js';
import { CertificateAuthority } from '../../infrastructure/pki/certificate-authority';
import { createLocalCa } from '../../infrastructure/pki/local-ca';
import { createTls } from './grpc-tls';

const now = new Date();
const same = (bytes: Buffer): Buffer => bytes;

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Calls `host`, whose certificate is for `certified`. Returns the server name that arrived, or why the call failed. */
async function call(host: string, certified: string, isTrusted = true): Promise<string | false | null> {
  const root = await createLocalCa(certified, now);
  const names = certified === 'localhost' ? { dnsNames: [certified] } : { ipAddresses: [certified] };
  const ca = await CertificateAuthority.load(root);
  const issued = await ca.issue({ ...names, organizations: ['leaf'], usage: 'server', now, ttlMs: 600_000 });
  let serverName: string | false | null = null;
  const server = createSecureServer({ cert: issued.crt, key: issued.key }, (request, response) => {
    serverName = (request.socket as TLSSocket).servername;
    response.writeHead(404).end();
  });
  const trusted = isTrusted ? root : await createLocalCa(certified, now);
  const client = new Client(`${host}:${await listen(server)}`, createTls(Buffer.from(trusted.crt)), {
    'grpc.use_local_subchannel_pool': 1,
    // A refused connection is tried once more even after the client is closed, and that would log after the test.
    'grpc.initial_reconnect_backoff_ms': 3_600_000,
  });
  const error = await new Promise<ServiceError | null>((resolve) =>
    client.makeUnaryRequest('/Any/Call', same, same, Buffer.alloc(0), resolve),
  );
  client.close();
  server.close();
  return error?.code === status.UNAVAILABLE ? error.details : serverName;
}

describe.each(['directly', 'through an HTTP proxy'])('%s', (way) => {
  const env = process.env;
  let tunnels = 0;
  const proxy = createProxy().on('connect', (request, socket) => {
    tunnels += 1;
    const upstream = connect(Number(request.url?.split(':').at(-1)), '127.0.0.1');
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    upstream.on('error', () => socket.destroy()).pipe(socket);
    socket.on('error', () => upstream.destroy()).pipe(upstream);
  });
  beforeAll(async () => {
    const url = `http://127.0.0.1:${await listen(proxy)}`;
    process.env = way === 'directly' ? {} : { grpc_proxy: url };
  });
  afterAll(() => {
    process.env = env;
    proxy.close();
  });

  test('an IP address gets no server name', async () => {
    expect(await call('127.0.0.1', '127.0.0.1')).toBe(false);
    expect(tunnels).toBe(way === 'directly' ? 0 : 1);
  });

  test('a host name is sent as the server name', async () => {
    expect(await call('localhost', 'localhost')).toBe('localhost');
  });

  test.each([
    ['127.0.0.1', '127.0.0.2'],
    ['127.0.0.1', 'localhost'],
    ['localhost', '127.0.0.1'],
  ])('%s with a certificate for %s is refused', async (host, certified) => {
    expect(await call(host, certified)).toContain("does not match certificate's altnames");
  });

  test('an IP address with a certificate of another CA is refused', async () => {
    expect(await call('127.0.0.1', '127.0.0.1', false)).toMatch(/unable to verify|signature failure/);
  });
});
