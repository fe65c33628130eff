import { fastify, type FastifyInstance } from 'fastify';
import { once } from 'node:events';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { setRequestContext, type RequestContext } from './request-context';
import { serializeInSlices } from './serialize-in-slices';
import { SharedBody } from './shared-body';
import { limitUnreadResponses } from './unread-responses';

/** More than the buffers of a loopback connection take. */
const BYTES = 24 * 2 ** 20;
const TEXT = 'x'.repeat(BYTES);

let server: FastifyInstance;
let clients: Socket[];

beforeEach(async () => {
  clients = [];
  server = fastify({ forceCloseConnections: true });
  limitUnreadResponses(server, 3.5 * BYTES);
  server.addHook('onRequest', async (request) => {
    const tenantName = request.headers['tenant'];
    if (tenantName !== '') {
      setRequestContext(request, { principal: { tenantName } } as RequestContext);
    }
  });
  const shared = new SharedBody(Buffer.from(TEXT), 'text/plain');
  server.get('/text', () => TEXT);
  server.get('/slices', () => serializeInSlices({ diff: TEXT }));
  server.get('/shared', (_, reply) => shared.sendTo(reply));
  await server.listen({ port: 0, host: '127.0.0.1' });
});
afterEach(async () => {
  clients.forEach((client) => client.destroy());
  await server.close();
});

/** Each client reads only the start of its response. Returns whether the server has closed each connection. */
async function stall(path: string, tenants: string[]): Promise<boolean[]> {
  const sockets: Socket[] = [];
  server.server.on('connection', (socket) => sockets.push(socket));
  for (const tenant of tenants) {
    const client = connect((server.server.address() as AddressInfo).port, '127.0.0.1');
    clients.push(client.on('error', () => undefined));
    client.write(`GET ${path} HTTP/1.1\r\nhost: a\r\ntenant: ${tenant}\r\n\r\n`);
    await once(client, 'readable');
  }
  return sockets.map(({ destroyed }) => destroyed);
}

test.each(['/text', '/slices'])(
  'beyond the limit, the tenant with the most unread responses from %s loses its oldest, and another keeps an older one',
  async (path) => {
    const closed = await stall(path, ['modest', 'greedy', 'greedy', 'greedy', 'greedy']);
    expect(closed).toEqual([false, true, true, false, false]);
  },
);

test('anonymous clients count together', async () => {
  expect(await stall('/text', ['tenant', '', '', ''])).toEqual([false, true, false, false]);
});

test('clients of a shared body count for nothing', async () => {
  expect(await stall('/shared', Array(5).fill(''))).toEqual(Array(5).fill(false));
});

test('responses that were read count no longer', async () => {
  for (let n = 0; n < 4; n += 1) {
    await server.inject({ url: '/text', headers: { tenant: 'reader' } });
  }
  expect(await stall('/text', ['a', 'a', 'a'])).toEqual([false, false, false]);
});
