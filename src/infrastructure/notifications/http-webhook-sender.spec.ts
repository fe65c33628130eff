import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { WebhookReceiver } from '../../../test/fakes/webhook-receiver';
import type { Resolve } from '../../platform/network/guarded-agents';
import { GuardedWebhookNetworks } from './guarded-webhook-networks';
import { HttpWebhookSender, resolveInDns } from './http-webhook-sender';

let receiver: WebhookReceiver;
beforeEach(async () => (receiver = await WebhookReceiver.start()));
afterEach(() => receiver.stop());

const answering =
  (...addresses: string[]): Resolve =>
  async () =>
    addresses.map((address) => ({ address, family: 4 }));

const at = (host: string): string => receiver.url.replace('127.0.0.1', host);

function send(
  url: string,
  { networks = ['127.0.0.1/32'], resolve = answering(), inPlatform = false, timeoutMs = 10_000 } = {},
): Promise<unknown> {
  const sender = new HttpWebhookSender(new GuardedWebhookNetworks(networks), resolve, timeoutMs);
  return sender.send({ url, inPlatform, headers: {}, body: '{}' }, new AbortController().signal);
}

const refused = { responseStatus: null, error: expect.stringContaining('outside the networks allowed') };

test('a host name that resolves to an allowed address gets the request', async () => {
  expect(await send(at('ops.test'), { resolve: answering('127.0.0.1') })).toEqual({
    responseStatus: 204,
    error: null,
  });
  expect(receiver.requests).toMatchObject([{ body: '{}', headers: { 'content-type': 'application/json' } }]);
});

test.each(['127.0.0.1', '2130706433', '[::ffff:127.0.0.1]', 'ops.test'])(
  'by default a tenant cannot reach loopback as %s',
  async (host) => {
    expect(await send(at(host), { networks: [], resolve: answering('127.0.0.1') })).toEqual(refused);
    expect(receiver.requests).toEqual([]);
  },
);

test('a host name is refused if one of its addresses is', async () => {
  expect(await send(at('ops.test'), { resolve: answering('127.0.0.1', '127.0.0.2') })).toEqual(refused);
  expect(receiver.requests).toEqual([]);
});

test("the platform's webhooks reach loopback by default", async () => {
  expect(await send(receiver.url, { networks: [], inPlatform: true })).toMatchObject({ error: null });
});

test('a redirect is a failure, and is not followed', async () => {
  receiver.respond = (response) => response.writeHead(307, { location: '/elsewhere' }).end();
  expect(await send(receiver.url)).toEqual({
    responseStatus: 307,
    error: 'the receiver returned HTTP 307; redirects are not followed',
  });
  expect(receiver.requests.map(({ path }) => path)).toEqual(['/']);
});

test('an error response with an endless body is reported by its status alone', async () => {
  receiver.respond = (response) => response.writeHead(500, 'private').write('private');
  expect(await send(receiver.url)).toEqual({ responseStatus: 500, error: 'the receiver returned HTTP 500' });
});

test('a receiver or resolver that hangs times out', async () => {
  receiver.respond = () => undefined;
  const late = { responseStatus: null, error: 'the receiver did not respond in time' };
  expect(await send(receiver.url, { timeoutMs: 50 })).toEqual(late);
  expect(await send(at('ops.test'), { timeoutMs: 50, resolve: () => new Promise(() => undefined) })).toEqual(
    late,
  );
});

test('a dropped connection and a failed handshake are reported without the URL', async () => {
  receiver.respond = (response) => response.destroy();
  expect(await send(`${receiver.url}s3cret`)).toEqual({
    responseStatus: null,
    error: 'the receiver is unreachable',
  });
  expect(await send(`${receiver.url.replace('http:', 'https:')}s3cret`)).toEqual({
    responseStatus: null,
    error: expect.stringMatching(/^the TLS handshake failed: [A-Z_]+$/),
  });
});

test('a name with an A record is reached although its AAAA query hangs, and an unanswered name is not', async () => {
  const dns = createSocket('udp4').bind(0, '127.0.0.1');
  dns.on('message', (query, from) => {
    const end = query.indexOf(0, 12) + 5;
    if (query.includes('ops') && query.readUInt16BE(end - 4) === 1) {
      const header = Buffer.from('81800001000100000000', 'hex');
      const loopback = Buffer.from('c00c000100010000000000047f000001', 'hex');
      dns.send([query.subarray(0, 2), header, query.subarray(12, end), loopback], from.port, from.address);
    }
  });
  await once(dns, 'listening');
  const resolver = new Resolver();
  // The queries that hang end once the A record has arrived. A timeout could end them before.
  const resolve4 = resolver.resolve4.bind(resolver);
  jest
    .spyOn(resolver, 'resolve4')
    .mockImplementation((name) => resolve4(name).finally(() => resolver.cancel()));
  resolver.setServers([`127.0.0.1:${dns.address().port}`]);
  const resolve = resolveInDns(resolver);
  const results = await Promise.all([
    send(at('ops.test'), { resolve }),
    send(at('silent.test'), { resolve }),
  ]);
  dns.close();
  expect(results).toMatchObject([{ error: null }, { error: 'the host name cannot be resolved' }]);
});

test.each([
  [429, '120', 120_000],
  [503, '99999999999999999999', 3_600_000],
  [503, 'Fri, 31 Dec 2999 23:59:59 GMT', 3_600_000],
  [503, 'Fri, 31 Dec 1999 23:59:59 GMT', undefined],
  [429, 'soon', undefined],
  [204, '120', undefined],
])('HTTP %i with Retry-After %j asks for a pause of %s ms', async (status, retryAfter, expected) => {
  receiver.respond = (response) => response.writeHead(status, { 'retry-after': retryAfter }).end();
  expect(((await send(receiver.url)) as { pauseMs?: number }).pauseMs).toBe(expected);
});
