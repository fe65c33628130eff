/** A rolling upgrade from the last release, on real PostgreSQL, Redis, HAProxy and kubectl. Machines are simulated. */
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from 'pg';
import { NEWEST_PLATFORM_REVISION } from '../../src/domain/platform-config/platform-config';
import { RELEASE } from '../../src/platform/release';
import { READY_MS, until } from '../e2e/support/installation';
import { freeBasePort } from '../support/free-port';
import { guardedPod } from '../support/guarded-pod';
import { createTestDatabase, type TestDatabase } from '../support/database';
import { getLoginCode, startCorp, type TestIssuer } from '../support/oidc-browser';
import { CURRENT_RELEASE, ReplicatedInstallation, ROLES, run } from './support/replicated-installation';

jest.setTimeout(20 * 60_000);

/** The newest platform revision of the last release. */
const PREVIOUS_REVISION = 5;
const EARLIER_TALOS = '1.13.8';
/** The cluster with konnectivity. It has no workers, because simulated ones run no agents. */
const PROXIED = 'proxied';
/** The last release resizes and deletes these clusters after the migration. */
const RESIZED = 'resized';
const DELETED = 'deleted';
const SITES = ['platform', 'demo'] as const;
const pollers: Promise<number>[] = [];
const failures: string[] = [];
/** The release that answered each call of the client that keeps calling the API. */
const answeredBy: (string | null)[] = [];
/** The kubeconfigs that the token `meanwhile` got during the upgrade, and the release that issued each. */
const issuedMeanwhile: { release: string | null; kubeconfig: string }[] = [];
let polling = true;
let previous: string;
let issuer: TestIssuer;
/** The tokens of a script, a group's login and a personal login, all from the last release. */
let earlierTokens: string[];
let database: TestDatabase;
let sql: Client;
let installation: ReplicatedInstallation;

const rows = async (text: string): Promise<object[]> => (await sql.query<object>(text)).rows;
const retryOnce = <T>(call: () => Promise<T>): Promise<T> => call().catch(call);

function api(path: string, body?: object, writer?: 'command'): Promise<Record<string, unknown>> {
  const headers = {
    authorization: `Bearer ${installation.seed.demoToken}`,
    ...(writer && { 'x-quorate-writer': writer }),
    ...(body && { 'content-type': 'application/json', 'idempotency-key': randomUUID() }),
  };
  return retryOnce(async () => {
    const response = await fetch(`${installation.url}/api/v1/tenants/demo/${path}`, {
      headers,
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    });
    if (!response.ok) {
      throw new Error(`${path}: ${response.status} ${await response.text()}`);
    }
    return (await response.json()) as Record<string, unknown>;
  });
}

function poll(call: (count: number) => Promise<unknown>, pauseMs = 1_000): void {
  const loop = async (): Promise<number> => {
    let calls = 0;
    for (; polling; calls += 1) {
      await call(calls).catch((error: unknown) =>
        failures.push(`${new Date().toISOString()} ${String(error)}`),
      );
      await sleep(pauseMs);
    }
    return calls;
  };
  pollers.push(loop());
}

/** Reads from the API without a pause for the upgrade. Only a broken connection is retried, never an error status. */
function keepCallingApi(paths: readonly string[]): void {
  const headers = { authorization: `Bearer ${installation.seed.demoToken}` };
  poll(async (count) => {
    const url = `${installation.url}/api/v1/tenants/demo/${paths[count % paths.length]}`;
    const response = await retryOnce(() => fetch(url, { headers, signal: AbortSignal.timeout(30_000) }));
    const release = response.headers.get('x-quorate-version');
    if (response.status !== 200) {
      // One line, because the summary of a run shows only the beginning of a failure.
      throw new Error(`${url}: ${response.status} from release ${release}: ${await response.text()}`);
    }
    expect(await response.json()).toEqual(expect.any(Object));
    answeredBy.push(release);
  }, 200);
}

/** Runs a step of the upgrade, and demands that the API client got answers meanwhile. */
async function whileServing(step: Promise<unknown>): Promise<void> {
  const before = answeredBy.length;
  await step;
  expect(answeredBy.length).toBeGreaterThan(before);
}

/** The names of the workers' sessions, without their releases. The last release's are `leader` and `standby`. */
const workerSessions = async (): Promise<string> =>
  (
    await sql.query<{ name: string }>(`
      SELECT split_part(application_name, ' ', 1) AS name FROM pg_stat_activity
      WHERE datname = current_database() AND application_name ~ '^quorate-(leader|standby|active|passive)' ORDER BY 1`)
  ).rows
    .map(({ name }) => name)
    .join(' ');

const untilSessions = (names: string): Promise<boolean> =>
  until(names, READY_MS, async () => (await workerSessions()) === names || undefined);

/** The periods of a cluster that the last release has changed since the migration, and whether each has the right times. */
const lateUsage = (): Promise<object[]> =>
  rows(`
    SELECT u.cluster_name AS name, u.tier,
      CASE WHEN u.started_at = sized.at THEN 'resize' WHEN u.started_at = c.bootstrapped_at THEN 'bootstrap' ELSE 'before' END AS "from",
      CASE WHEN u.ended_at IS NULL THEN 'open' WHEN u.ended_at = sized.at THEN 'resize'
           WHEN u.ended_at <= o.created_at THEN 'deletion' END AS "to"
    FROM usage_periods u LEFT JOIN clusters c ON c.id = u.cluster_id
      LEFT JOIN operations o ON o.cluster_id = u.cluster_id AND o.kind = 'delete',
      LATERAL (SELECT (jsonb_path_query_first(c.conditions, '$[*] ? (@.type == "ControlPlaneSized").lastTransitionTime') #>> '{}')::timestamptz AS at) sized
    WHERE u.cluster_name IN ('both-releases', '${RESIZED}', '${DELETED}') ORDER BY 1, u.started_at`);

function kubectl(name: string, ...args: string[]): Promise<unknown> {
  const { dir } = installation;
  const env = { PATH: process.env['PATH'], HOME: dir, KUBECONFIG: `${dir}/${name}.yaml` };
  return run('kubectl', [...args, '--request-timeout=30s'], { env });
}

async function fetchKubeconfig(cluster: string): Promise<void> {
  const { kubeconfig } = await api(`clusters/${cluster}/kubeconfig`, {});
  writeFileSync(`${installation.dir}/${cluster}.yaml`, kubeconfig as string, { mode: 0o600 });
}

async function issueMeanwhile(token: string): Promise<void> {
  const response = await retryOnce(() =>
    fetch(`${installation.url}/api/v1/tenants/demo/clusters/existing/kubeconfig`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
      body: '{}',
    }),
  );
  expect(response.status).toBe(201);
  const { kubeconfig } = (await response.json()) as { kubeconfig: string };
  issuedMeanwhile.push({ release: response.headers.get('x-quorate-version'), kubeconfig });
  writeFileSync(`${installation.dir}/fresh.yaml`, kubeconfig, { mode: 0o600 });
}

/** Posts with the given token or none, to a path under /api/v1. */
async function post(path: string, body: object, token?: string): Promise<Record<string, string>> {
  const response = await fetch(`${installation.url}/api/v1/${path}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...(token && { authorization: `Bearer ${token}` }) },
    body: JSON.stringify(body),
  });
  const answer = (await response.json()) as Record<string, string>;
  expect([path, response.ok || answer]).toEqual([path, true]);
  return answer;
}

const logIn = async (name: string): Promise<string> =>
  (await post('auth/token', await getLoginCode(installation.url, name)))['token'] ?? '';

/** Gives a role to a script, to a group and to one person, and returns a token of each. */
async function grantRoles(): Promise<string[]> {
  const { token } = await api('tokens', { name: 'script', role: 'operator' });
  await api('role-bindings', { issuer: 'corp', group: 'developers', role: 'operator' });
  const { url } = await api('invitations', { name: 'invited', role: 'operator' });
  const code = new URL(url as string).hash.replace('#invitation=', '');
  await post('invitations:accept', {
    code,
    login: await getLoginCode(installation.url, 'invited', 'invitation'),
  });
  return [token as string, await logIn('developer'), await logIn('invited')];
}

async function pollWithKubectl(name: string): Promise<void> {
  await fetchKubeconfig(name);
  poll(() => retryOnce(() => kubectl(name, 'get', 'nodes')));
}

const heldRemovals = (): Promise<object[]> =>
  rows(`SELECT r.name, r.deprovision_requested_at, m.facts ->> 'bootId' AS boot
        FROM machine_requests r JOIN machines m ON m.request_id = r.id
        WHERE m.drain -> 'budgets' <> '[]' AND m.reset_attempts IS NULL`);

/** The boot IDs of the last release's machines that no sync removes. */
const boots = (): Promise<object[]> =>
  rows(`SELECT m.hostname, m.facts ->> 'bootId' AS boot FROM machines m JOIN clusters c ON c.id = m.cluster_id
        WHERE c.name = 'untouched' OR (c.name IN ('existing', 'single') AND m.hostname NOT LIKE '%-workers-%')
        ORDER BY 1`);

/** Removes the worker of the cluster `single`, which a budget then holds. */
async function holdRemoval(): Promise<object[]> {
  const [{ name }] = (await rows(`SELECT name FROM machine_requests WHERE name LIKE 'single-workers-%'`)) as [
    { name: string },
  ];
  writeFileSync(`${installation.dir}/guarded.yaml`, guardedPod(name));
  await kubectl('single', 'create', '-f', `${installation.dir}/guarded.yaml`);
  await sync('single', 'xs', 0, EARLIER_TALOS);
  await until(
    'the budget holds the worker',
    READY_MS,
    async () => (await heldRemovals()).length === 1 || undefined,
  );
  return heldRemovals();
}

async function sync(name: string, size = 'm', workers = 1, talos = '1.13.9'): Promise<void> {
  const template = `kind: Cluster
name: ${name}
kubernetes: { version: v1.34.3 }
talos: { version: v${talos} }
${name === PROXIED ? 'features: { konnectivity: true }' : ''}
---
kind: ControlPlane
managed: { enabled: true, size: ${size} }
---
kind: Workers
machineClass: { name: small, size: ${workers} }
drainTimeout: 1h
`;
  // A pool without workers needs the consent to wipe them.
  await api(`templates:sync${workers === 0 ? '?accept=destroy' : ''}`, { template });
}

const untilNoRows = (what: string, query: string): Promise<boolean> =>
  until(what, READY_MS, async () => {
    expect(await rows(query)).toEqual([]);
    return true;
  });

const operationsFinish = (except = ''): Promise<boolean> =>
  untilNoRows(
    'all operations finish',
    `SELECT cluster_name, state, message, error FROM operations WHERE finished_at IS NULL AND cluster_name <> '${except}'`,
  );

const untilRows = (what: string, query: string): Promise<object[]> =>
  until(what, READY_MS, async () => {
    const found = await rows(query);
    return found.length > 0 ? found : undefined;
  });

const PROXIED_MACHINES = `SELECT m.hostname, m.facts ->> 'bootId' AS boot, m.facts ->> 'talosVersion' AS talos
                          FROM machines m JOIN clusters c ON c.id = m.cluster_id WHERE c.name = '${PROXIED}'`;

const proxiedRevision = (): Promise<object[]> =>
  rows(`SELECT p.revision FROM clusters c JOIN platform_configs p ON p.id = c.platform_config_id
        WHERE c.name = '${PROXIED}'`);

/** The finished steps of a cluster that upgrade or reboot a machine. */
const upgradeSteps = (name: string): Promise<object[]> =>
  rows(`SELECT type FROM step_journal j JOIN clusters c ON c.id = j.cluster_id
        WHERE c.name = '${name}' AND outcome = 'done'
          AND (type IN ('BeginUpgradeReplacement', 'UpgradeTalos') OR type LIKE '%Reboot%')`);

/**
 * Starts an upgrade by replacement, and returns the new machine once it serves. The database ignores the old machine's
 * removal until the function `keep_member` is dropped.
 */
async function holdReplacement(): Promise<object[]> {
  const [{ hostname: old }] = (await rows(PROXIED_MACHINES)) as [{ hostname: string }];
  await untilRows(
    'a backup allows the upgrade',
    `SELECT FROM etcd_backups b JOIN clusters c ON c.id = b.cluster_id WHERE c.name = '${PROXIED}'`,
  );
  await sql.query(`
    CREATE FUNCTION keep_member() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
    CREATE TRIGGER keep_member BEFORE UPDATE OF deprovision_requested_at ON machine_requests
    FOR EACH ROW WHEN (OLD.name = '${old}') EXECUTE FUNCTION keep_member()`);
  await sync(PROXIED, 'xs', 0);
  return untilRows(
    'the new machine serves',
    `${PROXIED_MACHINES} AND m.hostname <> '${old}' AND m.facts ->> 'kubernetesReady' = 'true'`,
  );
}

/**
 * Like a Deployment with maxSurge 1: the new replica is ready before the old one stops. An API replica first leaves the
 * balancer, as the guide says and the chart does. The other roles stop without that.
 */
async function replace(roles: readonly (typeof ROLES)[number][], slot: number): Promise<void> {
  await Promise.all(
    roles.map(async (role) => {
      await installation.startReplica(CURRENT_RELEASE, role, slot + 2);
      if (role === 'api') {
        await installation.drainApi(slot);
      }
      await installation.stop(`${role}/${slot}`);
    }),
  );
}

beforeAll(async () => {
  database = await createTestDatabase('template0');
  sql = new Client(database.adminUrl);
  await sql.connect();
  const port = await freeBasePort();
  const corp = await startCorp(`http://127.0.0.1:${port}`, { developer: ['developers'] });
  issuer = corp;
  installation = new ReplicatedInstallation(database, port, corp.env);
  const { stdout } = await run(process.execPath, [`${CURRENT_RELEASE}/tools/previous-release.mjs`]);
  previous = stdout.trim();
  await installation.startServices();
  await installation.migrate(previous);
  for (const slot of [1, 2]) {
    await Promise.all(ROLES.map((role) => installation.startReplica(previous, role, slot)));
  }
  SITES.forEach((site) => installation.startAgent(previous, site));
  await api('machine-classes', {
    name: 'small',
    provider: 'simulated',
    cpus: 2,
    memoryBytes: 2 ** 32,
    diskBytes: 2 ** 35,
  });
  earlierTokens = await grantRoles();
  await sync('existing');
  await sync('untouched', 'xs');
  await sync(RESIZED, 'xs', 0);
  await sync(DELETED, 'xs', 0);
  await sync('single', 'xs', 1, EARLIER_TALOS);
  await sync(PROXIED, 'xs', 0, EARLIER_TALOS);
  await operationsFinish();
});

afterAll(async () => {
  polling = false;
  await Promise.all(pollers);
  await installation.remove();
  issuer.stop();
  await sql.end();
  await database.drop();
});

test('no machine reboots, no operation fails, a waiting removal and a replacement continue, no API call gets an error, usage is complete, and no kubectl call fails after one retry', async () => {
  await pollWithKubectl('single');
  await pollWithKubectl('existing');
  const { token: meanwhile } = await api('tokens', { name: 'meanwhile', role: 'operator' });
  poll(async () => {
    await issueMeanwhile(meanwhile as string);
    // Only a connection may fail, when a replica stops. A retry would hide a gateway that refuses the kubeconfig.
    await kubectl('fresh', 'get', 'nodes').catch((error: unknown) => {
      expect(String(error)).not.toMatch(/Unauthorized|logged in|unrecognized name|x509/);
      return kubectl('fresh', 'get', 'nodes');
    });
  });
  const held = await holdRemoval();
  const booted = await boots();
  expect(booted).toEqual(Array(6).fill({ hostname: expect.any(String), boot: expect.any(String) }));
  const reads = [
    'clusters',
    'machines',
    'operations',
    'events',
    'clusters/existing',
    'clusters/existing/explain',
    'usage',
  ];
  keepCallingApi(reads);

  await whileServing(Promise.all([sync('during-migration'), installation.migrate(CURRENT_RELEASE)]));
  await whileServing(replace(ROLES, 1));

  // One replica of each release per role.
  await sync('both-releases');
  await sync('existing', 'm', 2);
  await sync(RESIZED, 's', 0);
  const deletion = await fetch(`${installation.url}/api/v1/tenants/demo/clusters/${DELETED}`, {
    method: 'DELETE',
    headers: { authorization: `Bearer ${installation.seed.demoToken}` },
  });
  expect(deletion.status).toBe(202);
  await operationsFinish('single');
  // The old worker has done all of that.
  expect(await workerSessions()).toBe('quorate-leader quorate-passive');

  // The last old worker stops in the middle of a creation and of an upgrade by replacement. The other old replicas then
  // read what new workers write.
  await installation.startReplica(CURRENT_RELEASE, 'worker', 4);
  const successor = await holdReplacement();
  expect(await proxiedRevision()).toEqual([{ revision: PREVIOUS_REVISION }]);
  await sync('handed-over');
  await untilNoRows('etcd is bootstrapped', 'SELECT name FROM clusters WHERE bootstrapped_at IS NULL');
  await installation.stop('worker/2');
  expect(await rows(PROXIED_MACHINES)).toHaveLength(2);
  await sql.query('DROP FUNCTION keep_member CASCADE');
  await whileServing(untilSessions('quorate-active quorate-active'));
  await api('clusters/existing:scale', { machines: { workers: 1 } }, 'command');
  await operationsFinish('single');

  await sync('last-replicas');
  await whileServing(
    replace(
      ROLES.filter((role) => role !== 'worker'),
      2,
    ),
  );
  for (const site of SITES) {
    await installation.stop(`agent/${site}`);
    installation.startAgent(CURRENT_RELEASE, site);
  }
  expect(await heldRemovals()).toEqual(held);
  await kubectl('single', 'delete', 'pdb', 'guarded');
  await expect(sync('existing', 'm', 2)).rejects.toThrow('REVERTS_CHANGE');
  await api('clusters/existing:scale', { machines: { workers: 2 } });
  await sync('untouched', 'xs');
  expect(await rows(`SELECT generation::int FROM clusters WHERE name = 'untouched'`)).toEqual([
    { generation: 1 },
  ]);
  await operationsFinish();
  await untilRows(
    'the platform config is rolled out',
    `SELECT FROM fleet_upgrades WHERE state = 'Succeeded'`,
  );
  await untilNoRows(
    'the new release has updated every cluster',
    `SELECT name, state, explain FROM clusters
     WHERE state <> 'Ready' OR explain -> 'next' <> '[]' OR explain -> 'waiting' <> '[]'`,
  );

  expect(await boots()).toEqual(booted);
  expect(await rows(PROXIED_MACHINES)).toEqual(successor);
  expect(await upgradeSteps(PROXIED)).toEqual([{ type: 'BeginUpgradeReplacement' }]);
  expect(await proxiedRevision()).toEqual([{ revision: NEWEST_PLATFORM_REVISION }]);
  expect(await rows('SELECT name, state FROM fleet_upgrade_clusters')).toEqual([
    { name: `demo/${PROXIED}`, state: 'Done' },
  ]);
  expect(await rows(`SELECT cluster_name FROM usage_periods WHERE ended_at IS NULL ORDER BY 1`)).toEqual(
    await rows('SELECT name AS cluster_name FROM clusters ORDER BY 1'),
  );
  expect(await lateUsage()).toEqual([
    { name: 'both-releases', tier: 'm', from: 'bootstrap', to: 'open' },
    { name: DELETED, tier: 'xs', from: 'before', to: 'deletion' },
    { name: RESIZED, tier: 'xs', from: 'bootstrap', to: 'resize' },
    { name: RESIZED, tier: 's', from: 'resize', to: 'open' },
  ]);

  polling = false;
  expect(Math.min(...(await Promise.all(pollers)))).toBeGreaterThan(5);
  expect([answeredBy[0], answeredBy.at(-1)]).toEqual(['0.9.0', RELEASE]);
  expect({
    failures,
    crashed: installation.crashed(),
    errors: installation.log.filter((line) => /"level":[56]0|"context":"StoredRecords"/.test(line)),
    operations: await rows(
      `SELECT cluster_name, state, message, error FROM operations WHERE state <> 'Succeeded'`,
    ),
    // Each machine gets one config, at its creation. Only a resize changes it, and the staged rollout does so once.
    reconfigured: await rows(
      `SELECT target FROM step_journal WHERE type = 'ApplyConfig' AND outcome = 'done' AND target NOT LIKE '${RESIZED}-%' GROUP BY 1 HAVING count(*) > CASE WHEN target LIKE '${PROXIED}-%' THEN 2 ELSE 1 END`,
    ),
  }).toEqual({ reconfigured: [], failures: [], crashed: [], errors: [], operations: [] });
});

test('a rotation ends every kubeconfig that either release issued meanwhile', async () => {
  expect(new Set(issuedMeanwhile.map(({ release }) => release))).toEqual(new Set(['0.9.0', RELEASE]));
  expect(
    issuedMeanwhile.filter(({ kubeconfig }) => !kubeconfig.includes('tls-server-name: access-')),
  ).toEqual([]);
  const lastOfEach = new Map(issuedMeanwhile.map(({ release, kubeconfig }) => [`of-${release}`, kubeconfig]));
  for (const [name, kubeconfig] of lastOfEach) {
    writeFileSync(`${installation.dir}/${name}.yaml`, kubeconfig, { mode: 0o600 });
    await kubectl(name, 'get', 'nodes');
  }

  await api('tokens/meanwhile:rotate', {});

  for (const name of lastOfEach.keys()) {
    await expect(kubectl(name, 'get', 'nodes')).rejects.toThrow(/Unauthorized|logged in/);
  }
});

test('afterwards every token, login and member gets in, with a kubeconfig that a revocation ends', async () => {
  const tokens = [...earlierTokens, await logIn('developer'), await logIn('invited')];
  for (const [index, token] of tokens.entries()) {
    const { kubeconfig = '' } = await post('tenants/demo/clusters/existing/kubeconfig', {}, token);
    writeFileSync(`${installation.dir}/user-${index}.yaml`, kubeconfig, { mode: 0o600 });
    await kubectl(`user-${index}`, 'get', 'nodes');
  }
  expect(await rows('SELECT subject FROM role_bindings WHERE personal')).toEqual([
    { subject: 'corp:invited@example.com' },
  ]);

  await sql.query(`UPDATE api_tokens SET revoked_at = now() WHERE name = 'script'`);

  await expect(kubectl('user-0', 'get', 'nodes')).rejects.toThrow(/Unauthorized|logged in/);
});

test('a one-machine control plane of the last release takes its first patch release on a new machine', async () => {
  const machines = `SELECT m.hostname, m.facts ->> 'talosVersion' AS talos
                    FROM machines m JOIN clusters c ON c.id = m.cluster_id WHERE c.name = 'single'`;
  const [{ hostname: old }] = (await rows(machines)) as [{ hostname: string }];
  await kubectl('single', 'create', 'configmap', 'kept');

  await sync('single', 'xs', 0);
  await operationsFinish();
  await untilNoRows('the old machine is gone', `SELECT 1 FROM machines WHERE hostname = '${old}'`);

  expect(await rows(machines)).toEqual([{ hostname: expect.any(String), talos: '1.13.9' }]);
  expect(await upgradeSteps('single')).toEqual([{ type: 'BeginUpgradeReplacement' }]);
  expect(await rows(`SELECT message, error FROM operations WHERE state <> 'Succeeded'`)).toEqual([]);
  await kubectl('single', 'get', 'configmap', 'kept');
});

test('after a rollback of one worker only that one reconciles, and the new ones take over again when it stops', async () => {
  await installation.startReplica(previous, 'worker', 1, { WORKER_NAME: 'old' });
  await untilSessions('quorate-leader quorate-passive quorate-passive');

  await sync('rolled-back', 'xs', 0);
  await operationsFinish();
  const steps = `FROM step_journal j JOIN clusters c ON c.id = j.cluster_id WHERE c.name = 'rolled-back'`;
  expect(await rows(`SELECT DISTINCT owner ${steps}`)).toEqual([{ owner: 'old' }]);
  await installation.stop('worker/1');

  await untilRows('its usage is recorded', `SELECT FROM usage_periods WHERE cluster_name = 'rolled-back'`);
  await sync('rolled-forward', 'xs', 0);
  await operationsFinish();
  expect(installation.crashed()).toEqual([]);
});
