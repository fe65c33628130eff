import { once } from 'node:events';
import { createServer, get, type Agent, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { inspect } from 'node:util';
import { ForwardProxy, PROXY_PASSWORD } from '../../../../test/fakes/forward-proxy';
import { WebhookReceiver } from '../../../../test/fakes/webhook-receiver';
import { issueFromCompanyCa } from '../../../../test/support/company-ca';
import { guardedAgents } from '../guarded-agents';
import { OpenNetworks } from '../open-networks';
import { fetchThrough } from './fetch-through';
import { environmentProxy, explainIgnoredProxy, HttpProxy, isProxyUrl, outboundProxy } from './http-proxy';
import { matchExceptions } from './proxy-exceptions';
import { proxyAgents } from './tunneling-agents';

let proxy: ForwardProxy;
let server: Server;
let port: number;
let ca: string;

beforeAll(async () => {
  const { cert, key, ...issued } = await issueFromCompanyCa(['hooks.test'], ['192.0.2.7']);
  ca = issued.ca;
  server = createServer({ cert, key }, (request, response) => response.end(`hello ${request.headers.host}`));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  ({ port } = server.address() as AddressInfo);
});
afterAll(() => server.close());
beforeEach(async () => (proxy = await ForwardProxy.start()));
afterEach(() => proxy.stop());

const read = (host: string, agent: Agent, trusted: string[] = [ca]): Promise<string> =>
  new Promise((resolve, reject) => {
    get({ host, port, agent, ca: trusted }, (response) => resolve(text(response))).on('error', reject);
  });

test.each([
  ['', 'localhost', true],
  ['', 'api.localhost', true],
  ['', '127.0.3.1', true],
  ['', '::1', true],
  ['', '::ffff:7f00:1', true],
  ['', 'localhost.example.com', false],
  ['*', 'example.com', true],
  ['a.test, Example.com', 'id.example.com.', true],
  ['.example.com', 'example.com', true],
  ['*.example.com', 'id.example.com', true],
  ['example.com', 'badexample.com', false],
  ['example.com:443', 'example.com', true],
  ['example.com:8443', 'example.com', false],
  ['10.0.0.0/8', '10.1.2.3', true],
  ['10.0.0.0/8', '11.1.2.3', false],
  ['10.0.0.0/99', '10.0.0.0', false],
  ['2.3', '10.1.2.3', false],
  ['fd00::/8', 'fd00::5', true],
  ['[fd00::5]:443', 'fd00::5', true],
])('with the exceptions "%s", %s:443 is direct: %s', (list, host, expected) => {
  expect(matchExceptions(list)(host, 443)).toBe(expected);
});

test.each([
  ['proxy.test:3128', true],
  ['https://me:p%40ss@proxy.test/', true],
  ['socks5://proxy.test', false],
  ['http://me:12/34@proxy.test', false],
  ['http://me:100%@proxy.test', false],
])('%s is a valid proxy: %s', (url, expected) => {
  expect(isProxyUrl(url)).toBe(expected);
});

describe('the environment', () => {
  const url = new URL('https://quorate.test');

  test('HTTPS_PROXY gives a server no proxy', () => {
    const env = { OUTBOUND_PROXY: '', HTTPS_PROXY: proxy.url };
    expect(outboundProxy(env)).toBeUndefined();
  });

  test('HTTPS_PROXY applies to https:// only, and no_proxy wins over NO_PROXY', () => {
    const env = { HTTPS_PROXY: proxy.url, no_proxy: 'a.test', NO_PROXY: 'b.test' };
    expect(environmentProxy(env, new URL('http://quorate.test'))).toBeUndefined();
    const found = environmentProxy(env, url);
    expect([found?.isBypassedFor('a.test', 443), found?.isBypassedFor('b.test', 443)]).toEqual([true, false]);
  });

  test.each([
    ['socks5://proxy.test', '', false, true],
    ['socks5://proxy.test', 'quorate.test', false, false],
    ['http://me:12/34@proxy.test', '', false, true],
    ['proxy.test:3128', '', true, false],
    ['', '', false, false],
  ])(
    'HTTPS_PROXY "%s" with NO_PROXY "%s" is used: %s, and named as ignored: %s',
    (HTTPS_PROXY, NO_PROXY, isUsed, isNamed) => {
      const env = { HTTPS_PROXY, NO_PROXY };
      expect(environmentProxy(env, url) !== undefined).toBe(isUsed);
      expect(explainIgnoredProxy(env, url) !== undefined).toBe(isNamed);
    },
  );
});

describe('an agent', () => {
  const through = (url = proxy.url, timeoutMs?: number): Agent =>
    proxyAgents(new HttpProxy(url, '', timeoutMs)).httpsAgent;

  test.each(['hooks.test', '192.0.2.7'])('reaches %s through the proxy', async (host) => {
    expect(await read(host, through())).toBe(`hello ${host}:${port}`);
    expect(proxy.targets).toEqual([`${host}:${port}`]);
  });

  test.each(['other.test', '192.0.2.8'])('refuses a certificate that lacks %s', async (host) => {
    await expect(read(host, through())).rejects.toMatchObject({ code: 'ERR_TLS_CERT_ALTNAME_INVALID' });
  });

  test('refuses a certificate of another CA than the pinned one', async () => {
    const other = await issueFromCompanyCa(['hooks.test']);
    await expect(read('hooks.test', through(), [other.ca])).rejects.toMatchObject({
      code: 'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
    });
  });

  test.each([
    [407, 'the proxy requires valid credentials (HTTP 407)'],
    [403, 'the proxy refused or could not open the connection (HTTP 403)'],
    [undefined, 'the proxy did not respond in time'],
  ])("reports the proxy's answer %s without its address or password", async (status, message) => {
    proxy.statusFor = () => status;
    const agent = through(proxy.url, status === undefined ? 1 : undefined);
    const error = await read('hooks.test', agent).catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ name: 'ProxyError', message });
    expect(inspect(error)).not.toMatch(/w0rd|127\.0\.0\.1/);
  });

  test('reports a proxy that is down', async () => {
    const agent = through();
    await proxy.stop();
    await expect(read('hooks.test', agent)).rejects.toThrow(
      'the connection to the proxy failed (ECONNREFUSED)',
    );
  });
});

test('a logged proxy shows no password', () => {
  const shown = inspect(new HttpProxy(proxy.url), { depth: null, showHidden: true });
  expect(shown).not.toContain('w0rd');
  expect(shown).not.toContain(Buffer.from(`quorate:${PROXY_PASSWORD}`).toString('base64'));
});

describe("an agent for a tenant's host", () => {
  const guarded = (host: string, addresses: string[], exceptions = ''): Agent =>
    guardedAgents(new URL(`https://${host}`), {
      networks: new OpenNetworks(['192.0.2.0/24', '2001:db8::/32', '127.0.0.1/32']),
      refuse: (name) => new Error(`${name} is refused`),
      resolve: async () => addresses.map((address) => ({ address, family: address.includes(':') ? 6 : 4 })),
      proxy: new HttpProxy(proxy.url, exceptions),
    }).httpsAgent;

  test('gives the proxy the checked address, and the server its name', async () => {
    expect(await read('hooks.test', guarded('hooks.test', ['192.0.2.1']))).toBe(`hello hooks.test:${port}`);
    expect(proxy.targets).toEqual([`192.0.2.1:${port}`]);
  });

  test("checks the certificate against the name, even if it has the name's address", async () => {
    await expect(read('other.test', guarded('other.test', ['192.0.2.7']))).rejects.toMatchObject({
      code: 'ERR_TLS_CERT_ALTNAME_INVALID',
    });
  });

  test('gives the proxy an allowed IP address as it is', async () => {
    await read('192.0.2.7', guarded('192.0.2.7', []));
    expect(proxy.targets).toEqual([`192.0.2.7:${port}`]);
  });

  test.each([
    [['127.0.0.2'], ''],
    [['192.0.2.1', '198.51.100.1'], ''],
    [['127.0.0.2'], 'hooks.test'],
  ])(
    'refuses a name with the addresses %j before the proxy, with the exceptions "%s"',
    async (addresses, exceptions) => {
      await expect(read('hooks.test', guarded('hooks.test', addresses, exceptions))).rejects.toThrow(
        'hooks.test is refused',
      );
      expect(proxy.targets).toEqual([]);
    },
  );

  test('tries IPv4 first, and the next address if the proxy cannot reach one', async () => {
    proxy.statusFor = (target) => (target.startsWith('[') ? 200 : 502);
    await read('hooks.test', guarded('hooks.test', ['2001:db8::1', '192.0.2.1']));
    expect(proxy.targets).toEqual([`192.0.2.1:${port}`, `[2001:db8::1]:${port}`]);
  });

  test('connects directly to a name with an allowed loopback address', async () => {
    expect(await read('hooks.test', guarded('hooks.test', ['127.0.0.1']))).toBe(`hello hooks.test:${port}`);
    expect(proxy.targets).toEqual([]);
  });
});

describe('fetch', () => {
  test('follows a redirect from loopback through the proxy', async () => {
    const receiver = await WebhookReceiver.start();
    const location = `${receiver.url.replace('127.0.0.1', 'mirror.test')}file`;
    receiver.respond = (response) =>
      response.req.url === '/' ? response.writeHead(302, { location }).end() : response.end('content');
    const response = await fetchThrough(new HttpProxy(proxy.url), receiver.url, {});
    expect([await response.text(), proxy.targets]).toEqual(['content', [new URL(location).host]]);
    await receiver.stop();
  });

  test('refuses a certificate of an unknown CA', async () => {
    await expect(
      fetchThrough(new HttpProxy(proxy.url), `https://hooks.test:${port}/`, {}),
    ).rejects.toMatchObject({
      cause: { code: 'UNABLE_TO_VERIFY_LEAF_SIGNATURE' },
    });
  });
});
