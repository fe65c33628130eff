/**
 * Upgrades the last release by the steps of the changelog, with each release's own CLI. The installation has a halted Talos
 * upgrade, an open invitation and kubeconfigs in use. Machines are simulated.
 */
import { rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { Client } from 'pg';
import { READY_MS, until } from '../e2e/support/installation';
import { createTestDatabase, type TestDatabase } from '../support/database';
import { freeBasePort } from '../support/free-port';
import { CURRENT_RELEASE, ReplicatedInstallation, ROLES, run } from './support/replicated-installation';

jest.setTimeout(20 * 60_000);

const WORKING = '1.13.8';
const BROKEN = '1.13.9';

interface Machine {
  readonly talos: string;
}

let database: TestDatabase;
let sql: Client;
let installation: ReplicatedInstallation;
let invitation: string;
let before: Machine[];

const rows = async <T extends object>(text: string): Promise<T[]> => (await sql.query<T>(text)).rows;
const untilRows = (what: string, query: string, count = 1): Promise<boolean> =>
  until(what, READY_MS, async () => (await rows(query)).length === count);

const machines = (): Promise<Machine[]> =>
  rows<Machine>(`SELECT hostname, facts ->> 'bootId' AS boot, facts ->> 'talosVersion' AS talos
        FROM machines WHERE cluster_id IS NOT NULL ORDER BY 1`);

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

function sync(talos: string, flags = ''): Promise<string> {
  const template = `kind: Cluster
name: shop
kubernetes: { version: v1.34.3 }
talos: { version: v${talos} }
---
kind: ControlPlane
managed: { enabled: true, size: m }
`;
  writeFileSync(`${installation.dir}/shop.yaml`, template);
  return quorate(`template sync -f shop.yaml ${flags}`.trim());
}

/** Lets the time limit of an upgrade or of a config pass. */
async function skipTimeLimit(column: 'upgrade' | 'config_change'): Promise<void> {
  const sentAt = new Date(Date.now() - 30 * 60_000).toISOString();
  await sql.query(`UPDATE machines SET ${column} = ${column} || $1 WHERE ${column} IS NOT NULL`, [
    { sentAt },
  ]);
}

/** Waits for a whole reconcile that begins after this call. */
async function reconcile(): Promise<void> {
  const since = new Date().toISOString();
  await sql.query(`UPDATE reconcile_keys SET due_at = now() WHERE key LIKE 'cluster:%'`);
  await untilRows(
    'a reconcile',
    `SELECT FROM reconcile_keys WHERE key LIKE 'cluster:%' AND started_at > '${since}' AND finished_at >= started_at`,
  );
}

/** The release crashes the API server of the first member. The last release then sends that member a config, in vain. */
async function haltUpgrade(): Promise<void> {
  const fault = await installation.simulator('PUT', '/release-faults', {
    talosVersion: BROKEN,
    kind: 'crash',
  });
  expect(fault.status).toBe(204);
  await sync(BROKEN);
  await untilRows(
    'a member runs the release',
    `SELECT FROM machines WHERE facts ->> 'talosVersion' = '${BROKEN}'`,
  );
  await skipTimeLimit('upgrade');
  await untilRows(
    'the upgrade halts',
    `SELECT FROM machines WHERE upgrade ->> 'failure' = 'UpgradeTimedOut'`,
  );
  await untilRows('the member has a new config', 'SELECT FROM machines WHERE config_change IS NOT NULL');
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

  await sync(WORKING, '--wait');
  await quorate('cluster kubeconfig shop --file embedded.yaml');
  await quorate('cluster kubeconfig shop --merge --file renewing.yaml');
  await listNamespaces('renewing.yaml');
  invitation = JSON.parse(await quorate('invitation create ann --role viewer -o json')).url;
  await haltUpgrade();
  before = await machines();

  await upgradeServers();
  installCli(CURRENT_RELEASE);
});

afterAll(async () => {
  await installation.remove();
  await sql.end();
  await database.drop();
});

test('a kubeconfig with a certificate keeps working, and one that renews itself names the command that replaces it', async () => {
  expect(await until('the new gateway serves', READY_MS, () => listNamespaces('embedded.yaml'))).toContain(
    'default',
  );

  // The next renewal comes when the cached certificate has expired.
  rmSync(`${installation.dir}/.cache`, { recursive: true });
  await expect(listNamespaces('renewing.yaml')).rejects.toThrow('quorate cluster kubeconfig shop --merge');
  await quorate('cluster kubeconfig shop --merge --file renewing.yaml');
  expect(await listNamespaces('renewing.yaml')).toContain('default');
});

test('the open invitation gives access', async () => {
  const response = await fetch(`${installation.url}/api/v1/invitations:accept`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ code: new URL(invitation).hash.replace('#invitation=', '') }),
  });
  const { token } = (await response.json()) as { token: string };
  const headers = { authorization: `Bearer ${token}` };
  expect((await fetch(`${installation.url}/api/v1/tenants/demo/clusters/shop`, { headers })).status).toBe(
    200,
  );
});

test('the halted upgrade reboots no machine until the tenant aborts it, and is then taken back', async () => {
  // Only the new release writes this condition.
  const renewed = `SELECT FROM clusters WHERE conditions @> '[{"type": "ControlPlaneRenewed"}]'`;
  await untilRows('the new release has reconciled the cluster', renewed);
  // The config, and then its rollback, run out of time.
  for (let limit = 0; limit < 3; limit += 1) {
    await skipTimeLimit('config_change');
    await reconcile();
  }
  expect(await rows('SELECT FROM machine_requests')).toHaveLength(3);
  expect(await rows(`SELECT type FROM step_journal WHERE type ~ 'Talos|Reboot|PowerCycle|Reset'`)).toEqual([
    { type: 'UpgradeTalos' },
  ]);
  expect(await quorate('cluster rollout status shop')).toContain('Halted');
  expect(await machines()).toEqual(before);

  await quorate('cluster rollout abort shop --reason broken');
  await until('the broken member is replaced, and the template may return', READY_MS, async () => {
    await skipTimeLimit('config_change');
    return sync(WORKING, '--wait');
  });

  const others = before.filter(({ talos }) => talos === WORKING);
  expect(others).toHaveLength(2);
  const now = await machines();
  expect(now).toEqual(expect.arrayContaining(others));
  expect(now.map(({ talos }) => talos)).toEqual([WORKING, WORKING, WORKING]);
  expect(installation.crashed()).toEqual([]);
});
