/** Each outbound client asks the proxy, which refuses, and then reports that without the proxy's password. */
import dns from 'node:dns';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { inspect } from 'node:util';
import { TalosImages } from '../../src/agent/providers/libvirt/talos-images';
import { providerEnvironment } from '../../src/agent/providers/omni/omni-options';
import { registerSchematic } from '../../src/agent/providers/omni/register-schematic';
import { readMainOptions } from '../../src/agent/read-main-options';
import { makeTenantBuckets, storeOf } from '../../src/app/backup-parts';
import { imageFactoryOptions } from '../../src/app/image-factory-options';
import { ApiClient } from '../../src/cli/api/api-client';
import { HttpSchematics } from '../../src/infrastructure/image-factory/http-schematics';
import { GuardedWebhookNetworks } from '../../src/infrastructure/notifications/guarded-webhook-networks';
import { HttpWebhookSender } from '../../src/infrastructure/notifications/http-webhook-sender';
import { OidcIdentityProviders } from '../../src/infrastructure/oidc/oidc-identity-providers';
import { loadConfig } from '../../src/platform/config/config';
import { outboundProxy } from '../../src/platform/network/proxy/http-proxy';
import { downloadFile } from '../../src/simulator/binaries/download-file';
import { ForwardProxy } from '../fakes/forward-proxy';

const CLOCK = { now: () => 0, pause: () => Promise.resolve() };
const URL = 'https://service.test';
const BUCKET = { region: 'us-east-1', bucket: 'backups', accessKeyId: 'a' };
const { signal } = new AbortController();
const dir = mkdtempSync(`${tmpdir()}/quorate-outbound-`);
const { env } = process;
let proxy: ForwardProxy;

beforeEach(async () => {
  proxy = await ForwardProxy.start();
  proxy.statusFor = () => 403;
});
afterEach(async () => {
  process.env = env;
  jest.restoreAllMocks();
  await proxy.stop();
});
afterAll(() => rmSync(dir, { recursive: true }));

const settings = (OUTBOUND_PROXY = proxy.url) =>
  loadConfig({
    DATABASE_URL: 'a',
    DATABASE_SYSTEM_URL: 'b',
    SECRETS_KEY: Buffer.alloc(32).toString('base64'),
    BACKUP_BUCKET: 'backups',
    BACKUP_BUCKET_ENDPOINT: URL,
    BACKUP_BUCKET_ACCESS_KEY_ID: 'a',
    BACKUP_BUCKET_SECRET_ACCESS_KEY: 'b',
    IMAGE_FACTORY_URL: URL,
    OIDC_ISSUERS: JSON.stringify([{ name: 'corp', url: URL, clientId: 'quorate' }]),
    OUTBOUND_PROXY,
  }).values;

const agentProxy = (OUTBOUND_PROXY = proxy.url) =>
  readMainOptions({
    AGENT_PROVIDER: 'libvirt',
    AGENT_ENDPOINT: 'localhost:1',
    AGENT_CA_FILE: 'ca',
    AGENT_JOIN_TOKEN: 'a',
    AGENT_NAME: 'a',
    AGENT_SITE: 'a',
    AGENT_STATE_DIR: dir,
    OUTBOUND_PROXY,
  }).proxy;

function withHttpsProxy<T>(call: () => T): T {
  process.env = { HTTPS_PROXY: proxy.url };
  return call();
}

const CLIENTS: [name: string, target: string, call: () => Promise<unknown> | undefined][] = [
  ["the platform's bucket", 'service.test:443', () => storeOf(settings())?.list('a')],
  [
    "a tenant's bucket",
    '192.0.2.1:443',
    () =>
      makeTenantBuckets(settings(), {} as never, {} as never).probe(
        { ...BUCKET, endpoint: 'https://192.0.2.1' },
        'b',
      ),
  ],
  [
    'a webhook',
    '192.0.2.1:443',
    () =>
      new HttpWebhookSender(new GuardedWebhookNetworks([], outboundProxy(settings())), async () => [
        { address: '192.0.2.1', family: 4 },
      ]).send({ url: URL, inPlatform: false, headers: {}, body: '{}' }, signal),
  ],
  [
    'an identity provider',
    'service.test:443',
    () =>
      new OidcIdentityProviders(settings().OIDC_ISSUERS, URL, outboundProxy(settings())).beginDevice({
        name: 'corp',
        realm: 'tenants',
      }),
  ],
  [
    'the Image Factory',
    'service.test:443',
    () => new HttpSchematics(imageFactoryOptions(settings())).register(''),
  ],
  [
    "the libvirt agent's download",
    'service.test:443',
    () => new TalosImages(URL, dir, 'a', agentProxy()).take('a', '1'),
  ],
  ["the Omni bridge's schematic", 'service.test:443', () => registerSchematic(URL, '', agentProxy())],
  [
    'the CLI',
    'service.test:443',
    () => withHttpsProxy(() => ApiClient.at(CLOCK, { endpoint: URL }).get('/whoami')),
  ],
  [
    'a download of npm start',
    'service.test:443',
    () =>
      downloadFile(URL, URL, `${dir}/file`, {
        progress: () => undefined,
        signal,
        env: { HTTPS_PROXY: proxy.url },
      }),
  ],
];

test.each(CLIENTS)('%s asks the proxy for %s', async (_, target, call) => {
  const outcome = inspect(await call()?.catch((error: unknown) => error), { depth: null });
  expect([...new Set(proxy.targets)]).toEqual([target]);
  expect(outcome).toContain('the proxy refused or could not open the connection (HTTP 403)');
  expect(outcome).not.toContain('w0rd');
});

test.each([
  ['the CLI', () => ApiClient.at(CLOCK, { endpoint: URL }).get('/whoami')],
  [
    'a download of npm start',
    () => downloadFile(URL, URL, `${dir}/file`, { progress: () => undefined, signal, env: process.env }),
  ],
])('with a SOCKS proxy, %s connects directly, and names HTTPS_PROXY if that fails', async (_, call) => {
  process.env = { HTTPS_PROXY: 'socks5://me:hunter2@127.0.0.1:1080' };
  const lookup = (host: string, _options: object, done: (error: Error) => void): void =>
    process.nextTick(done, new Error(`${host} has no address`));
  jest.spyOn(dns, 'lookup').mockImplementation(lookup as never);
  const outcome = inspect(await call().catch((error: unknown) => error), { depth: null });
  expect(outcome).toMatch(/service.test has no address[^]*HTTPS_PROXY was ignored/);
  expect(outcome).not.toContain('hunter2');
});

test.each([
  ['a server', settings],
  ['an agent', agentProxy],
])('%s refuses an invalid OUTBOUND_PROXY without quoting it', (_, load) => {
  expect(() => load('http://me:hunter2/@proxy.test')).toThrow(
    /OUTBOUND_PROXY:? must be an http(?!.*hunter2)/,
  );
});

test("an Omni provider does not get the bridge's proxy", () => {
  expect(providerEnvironment({ OUTBOUND_PROXY: proxy.url, PATH: '/bin' })).toEqual({ PATH: '/bin' });
});
