/**
 * Upgrades the last release by the steps of the changelog, with each release's own CLI. The installation has kubeconfigs in
 * use, and invitations and a browser session that a token has opened. Machines are simulated.
 */
import { rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { Client } from 'pg';
import { READY_MS, until } from '../e2e/support/installation';
import { createTestDatabase, type TestDatabase } from '../support/database';
import { freeBasePort } from '../support/free-port';
import { CURRENT_RELEASE, ReplicatedInstallation, ROLES, run } from './support/replicated-installation';

jest.setTimeout(20 * 60_000);

let database: TestDatabase;
let sql: Client;
let installation: ReplicatedInstallation;
let invitations: string[];
let cookie: string;
let before: object[];

const machines = async (): Promise<object[]> =>
  (await sql.query<object>(`SELECT hostname, facts ->> 'bootId' AS boot FROM machines ORDER BY 1`)).rows;

const post = (path: string, body: object, headers = {}): Promise<Response> =>
  fetch(`${installation.url}/api/v1/${path}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...headers },
    body: JSON.stringify(body),
  });

const accept = (url = ''): Promise<Response> =>
  post('invitations:accept', { code: new URL(url).hash.replace('#invitation=', '') });

async function shell(program: string, ...args: string[]): Promise<string> {
  const { dir, url, seed } = installation;
  const env = {
    PATH: `${dir}:${process.env['PATH']}`,
    HOME: dir,
    QUORATE_ENDPOINT: url,
    QUORATE_TOKEN: seed.demoToken,
    QUORATE_TENANT: 'demo',
  };
  return (await run(program, args, { cwd: dir, env })).stdout;
}
const quorate = (command: string): Promise<string> => shell('quorate', ...command.split(' '));
const listNamespaces = (file: string): Promise<string> =>
  shell('kubectl', '--kubeconfig', file, '--request-timeout=30s', 'get', 'namespaces');

function installCli(release: string): void {
  rmSync(`${installation.dir}/quorate`, { force: true });
  symlinkSync(`${release}/bin/quorate.mjs`, `${installation.dir}/quorate`);
}

function sync(): Promise<string> {
  const template = `kind: Cluster
name: shop
kubernetes: { version: v1.34.3 }
talos: { version: v1.13.9 }
---
kind: ControlPlane
managed: { enabled: true, size: xs }
`;
  writeFileSync(`${installation.dir}/shop.yaml`, template);
  return quorate('template sync -f shop.yaml --wait');
}

/** Signs in with the token `ci`, and lets it invite two users. */
async function useToken(): Promise<void> {
  const token = (await quorate('token create ci --role admin')).trim();
  cookie = (await post('session', { token })).headers.get('set-cookie')?.split(';')[0] ?? '';
  invitations = [];
  for (const name of ['ann', 'bob']) {
    const headers = { authorization: `Bearer ${token}` };
    const answer = await post('tenants/demo/invitations', { name, role: 'viewer' }, headers);
    invitations.push(((await answer.json()) as { url: string }).url);
  }
}

async function upgradeServers(): Promise<void> {
  await installation.migrate(CURRENT_RELEASE);
  await Promise.all(
    ROLES.map(async (role) => {
      await installation.startReplica(CURRENT_RELEASE, role, 2);
      await installation.stop(`${role}/1`);
    }),
  );
  await installation.stop('agent/platform');
  installation.startAgent(CURRENT_RELEASE, 'platform');
}

beforeAll(async () => {
  database = await createTestDatabase('template0');
  sql = new Client(database.adminUrl);
  await sql.connect();
  installation = new ReplicatedInstallation(database, await freeBasePort());
  const previous = (
    await run(process.execPath, [`${CURRENT_RELEASE}/tools/previous-release.mjs`])
  ).stdout.trim();
  await installation.startServices();
  await installation.migrate(previous);
  await Promise.all(ROLES.map((role) => installation.startReplica(previous, role, 1)));
  installation.startAgent(previous, 'platform');
  installCli(previous);

  await sync();
  await quorate('backup create shop --wait');
  await quorate('cluster kubeconfig shop --file embedded.yaml');
  await quorate('cluster kubeconfig shop --merge --file renewing.yaml');
  await listNamespaces('renewing.yaml');
  await useToken();
  before = await machines();

  await upgradeServers();
  installCli(CURRENT_RELEASE);
});

afterAll(async () => {
  await installation.remove();
  await sql.end();
  await database.drop();
});

test('both kinds of kubeconfig keep working, and the new CLI merges over the one that renews itself', async () => {
  expect(await until('the new gateway serves', READY_MS, () => listNamespaces('embedded.yaml'))).toContain(
    'default',
  );

  // The next renewal comes when the cached certificate has expired.
  rmSync(`${installation.dir}/.cache`, { recursive: true });
  expect(await listNamespaces('renewing.yaml')).toContain('default');
  await quorate('cluster kubeconfig shop --merge --file renewing.yaml');
  rmSync(`${installation.dir}/.cache`, { recursive: true });
  expect(await listNamespaces('renewing.yaml')).toContain('default');
});

test('what a token had opened works until that token is rotated', async () => {
  const whoami = (): Promise<Response> => fetch(`${installation.url}/api/v1/whoami`, { headers: { cookie } });
  expect([(await whoami()).ok, (await accept(invitations[0])).ok]).toEqual([true, true]);

  await quorate('token rotate ci');

  await until('the session has ended', READY_MS, async () => (await whoami()).status === 401);
  expect(await (await accept(invitations[1])).json()).toMatchObject({ code: 'INVITATION_INVALID' });
});

test("a script's invitation is refused with the flag that replaces --ttl", async () => {
  await expect(quorate('invitation create eve --role viewer --ttl 1d')).rejects.toThrow('--link-ttl');
  expect(await quorate('invitation create eve --role viewer --link-ttl 1d')).toContain('#invitation=');
});

test('the same template changes no machine, and its cluster can be restored', async () => {
  await sync();
  expect(await machines()).toEqual(before);

  const [{ id }] = (await sql.query('SELECT id FROM etcd_backups ORDER BY id DESC')).rows;
  await quorate(`backup restore shop ${id} --reason drill --confirm shop --wait`);
  expect(await until('the API serves', READY_MS, () => listNamespaces('renewing.yaml'))).toContain('default');
  expect(installation.crashed()).toEqual([]);
});
