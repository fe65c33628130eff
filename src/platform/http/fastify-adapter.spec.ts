import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { createFastifyAdapter } from './fastify-adapter';

test.each([
  {
    name: 'stops sending its request',
    request: 'POST / HTTP/1.1\r\nhost: a\r\ncontent-type: application/json\r\ncontent-length: 9\r\n\r\n{',
    reads: true,
  },
  { name: 'stops reading its response', request: 'GET /long HTTP/1.1\r\nhost: a\r\n\r\n', reads: false },
])('a client that $name is disconnected at the idle timeout', async ({ request, reads }) => {
  const fastify = createFastifyAdapter({ silenceMs: 100 }).getInstance();
  fastify.post('/', () => 'taken');
  fastify.get('/long', () => 'x'.repeat(32 * 1024 * 1024));
  await fastify.listen({ port: 0, host: '127.0.0.1' });
  const arrived = once(fastify.server, 'connection');
  const client = connect((fastify.server.address() as AddressInfo).port, '127.0.0.1');
  client.on('error', () => undefined);
  client.write(request);
  if (reads) {
    client.resume();
  }
  const [socket] = (await arrived) as [typeof client];
  await new Promise((resolve) => socket.once('close', resolve));
  client.destroy();
  await fastify.close();
});

test.each([
  { from: '203.0.113.1', says: '198.51.100.9', address: '203.0.113.1', because: 'it is no proxy of ours' },
  { from: '10.0.3.7', says: '198.51.100.9', address: '198.51.100.9', because: 'a proxy forwards for it' },
  {
    from: '10.0.3.7',
    says: '192.0.2.1, 198.51.100.9',
    address: '198.51.100.9',
    because: 'the rest is made up',
  },
  {
    from: '10.0.3.7',
    says: '198.51.100.9, 10.0.3.8',
    address: '198.51.100.9',
    because: 'there are two proxies',
  },
  { from: '10.0.3.7', says: undefined, address: '10.0.3.7', because: 'the proxy itself asks' },
])(
  'a request from $from with X-Forwarded-For $says has the client address $address ($because)',
  async ({ from, says, address }) => {
    const fastify = createFastifyAdapter({ trustedProxies: ['10.0.3.0/24'] }).getInstance();
    fastify.get('/', ({ ip }) => ip);
    const headers = says === undefined ? {} : { 'x-forwarded-for': says };
    const { body } = await fastify.inject({ url: '/', remoteAddress: from, headers });
    expect(body).toBe(address);
    await fastify.close();
  },
);

test('a pipelined response that still waits for its turn is closed when the client disconnects', async () => {
  const fastify = createFastifyAdapter().getInstance();
  const responses: ServerResponse[] = [];
  const arrived = new Promise<void>((resolve) =>
    fastify.get('/', (_, reply) => {
      if (responses.push(reply.hijack().raw) === 2) {
        resolve();
      }
    }),
  );
  await fastify.listen({ port: 0, host: '127.0.0.1' });
  const client = connect((fastify.server.address() as AddressInfo).port, '127.0.0.1');
  client.write('GET / HTTP/1.1\r\nhost: a\r\n\r\n'.repeat(2));
  await arrived;
  client.destroy();
  await Promise.all(responses.map((response) => new Promise((resolve) => response.once('close', resolve))));
  expect(responses.map(({ destroyed }) => destroyed)).toEqual([true, true]);
  await fastify.close();
});

test('a stopping server answers a request that it has begun to receive, and then closes the connection', async () => {
  const fastify = createFastifyAdapter().getInstance();
  fastify.get('/', () => 'answered');
  const isStopping = new Promise<void>((resolve) => fastify.addHook('preClose', async () => resolve()));
  await fastify.listen({ port: 0, host: '127.0.0.1' });
  const begun = new Promise((resolve) =>
    fastify.server.once('connection', (socket) => socket.once('data', resolve)),
  );
  const client = connect((fastify.server.address() as AddressInfo).port, '127.0.0.1');
  client.write('GET / HTTP/1.1\r\n');
  await begun;
  const stopped = fastify.close();
  await isStopping;

  client.write('host: a\r\n\r\n');

  expect(await text(client)).toMatch(/^HTTP\/1.1 200 .*\r\nconnection: close\r\n.*\r\n\r\nanswered$/is);
  await stopped;
});
