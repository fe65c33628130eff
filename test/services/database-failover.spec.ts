/** PostgreSQL's real streaming replica is promoted after it has missed five changes. Machines are simulated. */
import { setTimeout as sleep } from 'node:timers/promises';
import { READY_MS, until } from '../e2e/support/installation';
import { freeBasePort } from '../support/free-port';
import { CURRENT_RELEASE, ReplicatedInstallation } from './support/replicated-installation';
import { ReplicatedPostgres } from './support/replicated-postgres';

jest.setTimeout(20 * 60_000);

const ROLES = ['api', 'providers', 'worker'] as const;
let postgres: ReplicatedPostgres;
let installation: ReplicatedInstallation;
let slot: number;

async function call(method: string, path: string, body?: object, token = installation.seed.demoToken) {
  const response = await fetch(`${installation.url}/api/v1/tenants/demo/${path}`, {
    method,
    headers: { authorization: `Bearer ${token}`, ...(body && { 'content-type': 'application/json' }) },
    ...(body && { body: JSON.stringify(body) }),
  });
  const answer = (await response.json().catch(() => ({}))) as { code?: string; token?: string };
  return { ...answer, status: response.status };
}

async function change(method: string, path: string, body?: object) {
  const answer = await call(method, path, body);
  expect(answer.status < 300 ? 'ok' : answer).toBe('ok');
  return answer;
}

const newToken = async (name: string) => (await change('POST', 'tokens', { name, role: 'viewer' })).token;
const statusOf = async (token: string | undefined) =>
  (await call('GET', 'clusters', undefined, token)).status;

const sync = (name: string, size = 'xs') =>
  change('POST', 'templates:sync', {
    template: `kind: Cluster
name: ${name}
kubernetes: { version: v1.34.3 }
talos: { version: v1.13.9 }
---
kind: ControlPlane
managed: { enabled: true, size: ${size} }
`,
  });

const eventually = (what: string, check: () => Promise<void>) =>
  until(what, READY_MS, () => check().then(() => true));
const untilNoRows = (what: string, query: string) =>
  eventually(what, async () => expect(await postgres.select(query)).toEqual([]));
const operationsFinish = (except = '') =>
  untilNoRows(
    'all operations succeed',
    `SELECT cluster_name, state, message FROM operations WHERE state <> 'Succeeded' AND cluster_name <> '${except}'`,
  );
const journaled = () => untilNoRows('the journal has every change', 'SELECT table_name FROM journal_outbox');

async function startQuorate(): Promise<void> {
  slot += 1;
  await Promise.all(ROLES.map((role) => installation.startReplica(CURRENT_RELEASE, role, slot)));
}
const stopQuorate = () => Promise.all(ROLES.map((role) => installation.stop(`${role}/${slot}`)));

const BOOTS = `SELECT hostname, facts ->> 'bootId' FROM machines WHERE cluster_id IS NOT NULL AND gone_at IS NULL ORDER BY 1`;
const CLUSTERS = `SELECT c.name, s.source ->> 'size', CASE WHEN c.ca_rotation IS NOT NULL THEN 'rotating ' || k.revision END
                  FROM clusters c JOIN machine_sets s ON s.cluster_id = c.id JOIN secrets k ON k.cluster_id = c.id ORDER BY 1`;

beforeEach(async () => {
  postgres = new ReplicatedPostgres();
  await postgres.start();
  installation = new ReplicatedInstallation(postgres, await freeBasePort());
  slot = 0;
  await installation.startServices();
  await installation.migrate(CURRENT_RELEASE);
  await startQuorate();
  installation.startAgent(CURRENT_RELEASE, 'platform');
});

afterEach(async () => {
  await installation.remove();
  await postgres.drop();
});

async function whileRunning(revoked: string | undefined): Promise<void> {
  await postgres.losePrimary();
  await eventually('the standby refuses the token', async () =>
    expect(await call('GET', 'clusters', undefined, revoked)).toMatchObject({ code: 'DATABASE_OUTDATED' }),
  );
  await postgres.promote();
}

/** For Quorate, this is the same as a reverted snapshot or a point-in-time recovery. */
async function whileStopped(): Promise<void> {
  await stopQuorate();
  await postgres.losePrimary();
  await postgres.promote();
  await startQuorate();
}

test.each([
  ['runs', whileRunning],
  ['is stopped', whileStopped],
])(
  'a database that goes back while Quorate %s touches no machine, and a restore has every change',
  async (_, goBack) => {
    const tokens = [await newToken('lost'), await newToken('later')];
    for (const name of ['deleted', 'resized', 'rotated']) {
      await sync(name);
    }
    await operationsFinish();
    await journaled();

    await postgres.stopReplication();
    await change('DELETE', 'tokens/lost');
    await change('DELETE', 'clusters/deleted');
    await sync('new');
    await sync('resized', 's');
    await change('POST', 'clusters/rotated:rotate-ca', { reason: 'routine', graceSeconds: 3600 });
    await operationsFinish('rotated');
    await untilNoRows(
      'the rotation waits in its grace period',
      `SELECT ca_rotation, explain FROM clusters WHERE name = 'rotated' AND explain::text NOT LIKE '%start signing%'`,
    );
    await untilNoRows('the deletion has ended', `SELECT state FROM clusters WHERE name = 'deleted'`);
    await journaled();
    const before = { clusters: await postgres.select(CLUSTERS), boots: await postgres.select(BOOTS) };
    expect(before.clusters).toEqual([
      'new',
      'xs',
      null,
      'resized',
      's',
      null,
      'rotated',
      'xs',
      expect.any(String),
    ]);
    const machines = await installation.machines();
    const [lostAt] = await postgres.select('SELECT now()::text');

    await goBack(tokens[0]);
    await eventually('the revocation holds', async () => expect(await statusOf(tokens[0])).toBe(401));
    await change('DELETE', 'tokens/later');
    expect(installation.log.join('\n')).toMatch(/worker.*the database has lost changes that its journal has/);
    expect(await installation.admin('doctor')).toMatch(
      /FAIL {2}journal: Quorate's database has lost changes/,
    );
    // A confirmed outage is what would start a repair.
    await untilNoRows(
      'the resized cluster looks lost',
      `SELECT history FROM machines WHERE hostname LIKE 'resized-%' AND history #> '{outages,talos,confirmed}' IS NULL`,
    );
    await sleep(5_000);
    expect(
      await postgres.select(`SELECT type FROM step_journal WHERE started_at > '${String(lostAt)}'`),
    ).toEqual([]);
    expect(
      await postgres.select(`SELECT explain FROM clusters WHERE explain::text ~* 'wipe it|backup restore'`),
    ).toEqual([]);

    await stopQuorate();
    const [, code = ''] = /--confirm (\w{8})/.exec(await installation.admin('platform', 'restore')) ?? [];
    expect(await installation.admin('platform', 'restore', '--confirm', code)).toContain('Start Quorate');
    await startQuorate();
    await eventually('every cluster agrees', async () =>
      expect((await installation.admin('platform', 'clusters')).match(/^\w+ +demo\/.*/gm)).toEqual(
        Array(3).fill(expect.stringMatching(/^agrees/)),
      ),
    );
    expect(await installation.admin('platform', 'release', '--reason', 'restored')).toMatch(
      /(released\n.*){3}/,
    );
    await untilNoRows(
      'every cluster is reconciled again',
      `SELECT name, conditions FROM clusters
     WHERE conditions @> '[{"type": "MatchesItsRecords"}]' OR (state <> 'Ready' AND name <> 'rotated')`,
    );
    expect({ clusters: await postgres.select(CLUSTERS), boots: await postgres.select(BOOTS) }).toEqual(
      before,
    );
    expect(await installation.machines()).toEqual(machines);
    expect(await Promise.all(tokens.map(statusOf))).toEqual([401, 401]);

    await sync('afterwards');
    await operationsFinish('rotated');
    expect(installation.crashed()).toEqual([]);
  },
);
