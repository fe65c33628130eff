/** An installation whose only path to its identity provider, bucket and webhook is Tinyproxy. All have a private CA. */
import { once } from 'node:events';
import { chmodSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { request, type RequestOptions } from 'node:http';
import { createServer, type Server } from 'node:https';
import { tmpdir } from 'node:os';
import S3rver from 's3rver';
import { until } from '../e2e/support/installation';
import { WebhookReceiver } from '../fakes/webhook-receiver';
import { issueFromCompanyCa } from '../support/company-ca';
import { confirmDevice, startIssuer, type TestIssuer } from '../support/oidc-browser';
import { NO_DOWNLOADS } from '../support/real-kubernetes';
import {
  CompanyNetwork,
  PRIVATE_ADDRESS,
  PROXY_PASSWORD,
  PROXY_URL,
  PUBLIC_ADDRESS,
} from './support/company-network';
import { CURRENT_RELEASE } from './support/replicated-installation';

jest.setTimeout(300_000);

const dir = mkdtempSync(`${tmpdir()}/company-`);
const network = new CompanyNetwork(dir);
const s3 = new S3rver({
  port: 0,
  address: '127.0.0.1',
  silent: true,
  vhostBuckets: false,
  directory: `${dir}/s3`,
  configureBuckets: ['platform', 'tenant'].map((name) => ({ name, configs: [] })),
});
const NODE_EXTRA_CA_CERTS = `${dir}/ca.crt`;
const LOCAL = { HOME: dir, QUORATE_DATA_DIR: `${dir}/data` };
const REMOTE = { HOME: `${dir}/user`, HTTPS_PROXY: PROXY_URL, NODE_EXTRA_CA_CERTS };
const CLI = [process.execPath, `${CURRENT_RELEASE}/bin/quorate.mjs`];
let issuer: TestIssuer;
let receiver: WebhookReceiver;
let front: Server;
let log: string[];

const cli = (line: string, input?: string): Promise<string> =>
  network.run('inner', [...CLI, ...line.split(' ')], LOCAL, input);

const setBucket = (host: string): Promise<string> =>
  cli(
    `backup bucket set tenant --endpoint-url https://${host} --region us-east-1 --access-key-id S3RVER --secret-stdin`,
    'S3RVER',
  );

/** Terminates TLS for every name, and passes each request to that name's server. */
async function startFront(servers: Record<string, RequestOptions>): Promise<Server> {
  const { ca, ...keyPair } = await issueFromCompanyCa(Object.keys(servers));
  writeFileSync(NODE_EXTRA_CA_CERTS, ca);
  const server = createServer(keyPair, (incoming, response) => {
    const { method, url: path, headers } = incoming;
    const options = { method, path, headers: { ...headers, 'x-forwarded-proto': 'https' }, agent: false };
    const passed = request({ host: '127.0.0.1', ...servers[headers.host ?? ''], ...options }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
    );
    incoming.pipe(passed.on('error', () => response.destroy()));
  });
  await once(server.listen(`${dir}/front.sock`), 'listening');
  return server;
}

beforeAll(async () => {
  chmodSync(dir, 0o755);
  const callback = 'http://127.0.0.1:8080/api/v1/auth/callback';
  issuer = await startIssuer(callback, { ada: ['developers'] }, { publicUrl: 'https://id.corp.test' });
  receiver = await WebhookReceiver.start();
  const storage = { port: (await s3.run()).port };
  front = await startFront({
    'id.corp.test': { port: new URL(issuer.url).port },
    'hooks.corp.test': { port: new URL(receiver.url).port },
    's3.corp.test': storage,
    'tenant-s3.corp.test': storage,
    // It would work, if Quorate connected to it.
    'intranet.corp.test': storage,
    'quorate.corp.test': { socketPath: `${dir}/api.sock` },
  });
  await network.start();
  await network.relay('outer', { host: '0.0.0.0', port: 443 }, { path: `${dir}/front.sock` });
  await network.relay('inner', { path: `${dir}/api.sock` }, { host: '127.0.0.1', port: 8080 });
  // All of the installation's processes end with their PID namespace.
  const start = [
    'unshare',
    '--pid',
    '--mount-proc',
    '--kill-child',
    process.execPath,
    `${CURRENT_RELEASE}/tools/start.mjs`,
  ];
  log = await network.serve('inner', start, /Quorate is ready/, {
    ...LOCAL,
    ...NO_DOWNLOADS,
    QUORATE_PORT: '8080',
    SIMULATOR_KUBERNETES: 'simulated',
    NODE_EXTRA_CA_CERTS,
    OUTBOUND_PROXY: PROXY_URL,
    OIDC_ISSUERS: JSON.stringify([
      { name: 'corp', url: 'https://id.corp.test', clientId: 'quorate', clientSecret: 'of-the-test' },
    ]),
    BACKUP_BUCKET: 'platform',
    BACKUP_BUCKET_ENDPOINT: 'https://s3.corp.test',
    BACKUP_BUCKET_ACCESS_KEY_ID: 'S3RVER',
    BACKUP_BUCKET_SECRET_ACCESS_KEY: 'S3RVER',
  });
});

afterAll(async () => {
  await network.stop();
  front.close().closeAllConnections();
  issuer.stop();
  await Promise.all([receiver.stop(), s3.close()]);
  rmSync(dir, { recursive: true, force: true, maxRetries: 5 });
});

test.each([
  ['the proxy', { ...REMOTE, HTTPS_PROXY: '' }, /ENETUNREACH/],
  ['the CA', { ...REMOTE, NODE_EXTRA_CA_CERTS: '' }, /set NODE_EXTRA_CA_CERTS/],
  [
    "the proxy's password",
    { ...REMOTE, HTTPS_PROXY: PROXY_URL.replace(PROXY_PASSWORD, 'wrong') },
    /the proxy requires valid/,
  ],
])('without %s, the CLI does not reach the server', async (_, env, reason) => {
  const login = network.run('inner', [...CLI, 'login', 'https://quorate.corp.test', '--device'], env);
  await expect(login).rejects.toThrow(reason);
});

test('a user logs in with the CLI, and both the CLI and the server use the proxy', async () => {
  await cli('member add corp:developers --role viewer');
  const output = await network.serve(
    'inner',
    [...CLI, 'login', 'https://quorate.corp.test', '--device'],
    /^ +https:/,
    REMOTE,
  );
  const [, userCode = '', path = ''] =
    /enter (\S+):\s+https:\/\/id.corp.test(\S+)/.exec(output.join('\n')) ?? [];
  await confirmDevice('ada', issuer.url + path, userCode);
  await until('the login ends', 60_000, () => output.find((line) => line.includes('as context')));
  expect(await network.run('inner', [...CLI, 'whoami'], REMOTE)).toContain('corp:ada@example.com');
  expect(network.tunnels).toEqual(expect.arrayContaining(['quorate.corp.test:443', 'id.corp.test:443']));
});

test("a cluster on direct machines is backed up to the platform's bucket", async () => {
  const template =
    'kind: Cluster\nname: shop\ntalos: { version: v1.13.9 }\nkubernetes: { version: v1.34.3 }\n---\nkind: ControlPlane\nmanaged: { enabled: true, size: xs }\n';
  writeFileSync(`${dir}/shop.yaml`, template);
  await cli(`template sync -f ${dir}/shop.yaml --wait`);
  const { id } = JSON.parse(await cli('backup create shop --wait -o json')) as { id: string };
  expect(readdirSync(`${dir}/s3/platform`, { recursive: true }).join()).toContain(id);
  expect(network.tunnels).toContain('s3.corp.test:443');
});

test("a tenant's webhook and bucket work, and the proxy gets only their checked address", async () => {
  await cli('webhook create pager --url https://hooks.corp.test/pager');
  await cli('webhook test pager');
  await until('the webhook is called', 60_000, () => receiver.requests[0]);
  expect(receiver.requests[0]).toMatchObject({ path: '/pager', headers: { host: 'hooks.corp.test' } });
  await setBucket('tenant-s3.corp.test');
  expect(network.tunnels).toContain(`${PUBLIC_ADDRESS}:443`);
  expect(network.proxyLog.join('\n')).not.toMatch(/(hooks|tenant-s3)\.corp\.test/);
});

test('a name with a refused address never reaches the proxy', async () => {
  await expect(setBucket('intranet.corp.test')).rejects.toThrow('outside the networks allowed');
  await cli('webhook create intranet --url https://intranet.corp.test/');
  await expect(cli('webhook test intranet')).rejects.toThrow('outside the networks allowed');
  expect(
    network.proxyLog.filter((line) => line.includes('intranet') || line.includes(PRIVATE_ADDRESS)),
  ).toEqual([]);
});

test("nothing else has used the proxy, and the installation's log lacks its password", () => {
  const expected = ['quorate.corp.test', 'id.corp.test', 's3.corp.test', PUBLIC_ADDRESS].map(
    (host) => `${host}:443`,
  );
  expect(network.tunnels.filter((target) => !expected.includes(target))).toEqual([]);
  expect(log.join('\n')).not.toContain(PROXY_PASSWORD);
});
