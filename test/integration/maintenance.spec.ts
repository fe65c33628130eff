/** Tests followed minor versions, automatic patch upgrades and maintenance windows through the API. */
import { CommandBus } from '@nestjs/cqrs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { DomainError } from '../../src/domain/shared/errors';
import { HttpKubernetesFeed } from '../../src/infrastructure/image-factory/http-kubernetes-feed';
import { NotificationRepository } from '../../src/modules/notifications/notification.repository';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { PrismaReleaseFeed } from '../../src/infrastructure/prisma/releases/prisma-release-feed';
import { FleetUpgradeRunner } from '../../src/modules/fleet-upgrades/run-fleet-upgrades';
import { KUBERNETES_FEED } from '../../src/modules/releases/ports/release-feed';
import { PatchUpgrades } from '../../src/modules/maintenance/patch-upgrades';
import { queueNotifications } from '../../src/modules/notifications/queue-notifications';
import { RefreshReleases } from '../../src/modules/releases/refresh-releases';
import { createTestApi, type Answered, type TestApi } from '../support/api';
import { fixSupportDate } from '../support/support-date';
import { writeReports } from '../support/write-reports';

const HOUR = 3_600_000;
const windowIn = (hours: number): string =>
  `maintenanceWindow: {start: "${new Date(Date.now() + hours * HOUR).toISOString().slice(11, 16)}", timeZone: UTC, duration: 2h}`;
const OPEN = windowIn(-1);
const CLOSED = windowIn(6);

let api: TestApi;
let runner: FleetUpgradeRunner;
let patches: PatchUpgrades;
let staff: string;
let token: string;

const template = (name: string, kubernetes: string, more = '', talos = 'v1.13.9'): string =>
  `kind: Cluster\nname: ${name}\nkubernetes: {version: ${kubernetes}}\ntalos: {version: ${talos}}\n${more}\n---\nkind: ControlPlane\nmanaged: {enabled: true, size: m}\n`;
const call = (method: 'GET' | 'POST', path: string, body?: object): Promise<Answered> =>
  api.send(method, `tenants/acme/${path}`, { token, ...(method === 'POST' && { body: body ?? {} }) });
const sync = async (...parts: Parameters<typeof template>): Promise<Answered['body']> =>
  (await call('POST', 'templates:sync?accept=destroy,revert,minor', { template: template(...parts) })).body;
const versionOf = async (name: string): Promise<string> =>
  (await call('GET', `clusters/${name}`)).body.kubernetesVersion;
const maintenanceOf = async (name: string): Promise<Answered['body']> =>
  (await call('GET', `clusters/${name}/maintenance`)).body;
const release = (version: string, body = {}): Promise<Answered> =>
  api.send('PUT', `kubernetes-releases/${version}`, { token: staff, body });
const codesOf = (list: readonly { code: string }[]): string[] => list.map(({ code }) => code);

async function eventsOf(name: string, reason: string): Promise<string[]> {
  const { items } = (await call('GET', `events?cluster=${name}`)).body as { items: Record<string, string>[] };
  return items.flatMap((one) => (one['reason'] === reason ? `${one['message']} (${one['count']})` : []));
}

const overridesOf = (name: string): Promise<unknown[]> =>
  api.sql
    .query("SELECT detail FROM audit_events WHERE action = 'cluster.override-window' AND object = $1", [
      `cluster/${name}`,
    ])
    .then(({ rows }) => rows.map(({ detail }: { detail: unknown }) => detail));

/** Whether the planner would ignore the window for the cluster's pending changes. */
async function isRequested(name: string): Promise<boolean> {
  const { rows } = await api.sql.query(
    'SELECT FROM clusters WHERE name = $1 AND requested_changes > settled_changes',
    [name],
  );
  return rows.length > 0;
}

/** Writes what the reconciler would, once every cluster has what it was asked for or has failed. */
async function settle(reason = 'AllAtVersion', type = 'KubernetesUpToDate'): Promise<void> {
  const status = reason === 'AllAtVersion' ? 'True' : 'False';
  const conditions = [{ type, status, reason, message: reason, lastTransitionTime: new Date() }];
  await api.sql.query(
    `UPDATE clusters SET bootstrapped_at = now(), observed_generation = generation, settled_changes = requested_changes,
       state = 'Ready', conditions = $1 WHERE observed_generation < generation OR $2`,
    [JSON.stringify(conditions), ['OutsideWindow', 'DisruptionBudget'].includes(reason)],
  );
}

/** Runs both jobs once, `hours` from now. */
async function tick(hours = 0): Promise<void> {
  await api.sql.query('UPDATE fleet_upgrades SET claimed_until = NULL');
  await patches.plan(new Date(Date.now() + hours * HOUR));
  await writeReports(api);
  await runner.poll(new Date(Date.now() + hours * HOUR));
}

async function follower(name: string, window: string, from = 'v1.35.1'): Promise<void> {
  await sync(name, from, window);
  await sync(name, from.replace(/\.\d+$/, ''), window);
  await settle();
}

beforeAll(async () => {
  api = await createTestApi();
  runner = api.app.get(FleetUpgradeRunner);
  patches = api.app.get(PatchUpgrades);
  staff = await api.token('platform', 'platform-admin');
  token = await api.token('acme', 'operator');
});
afterEach(() =>
  api.sql.query(`UPDATE clusters SET delete_requested_at = now(); DELETE FROM fleet_upgrade_clusters;
                 DELETE FROM fleet_upgrades; DELETE FROM kubernetes_releases; DELETE FROM version_policies`),
);
afterAll(() => api.close());

describe('a template that names minor versions', () => {
  test('gets the newest releases that the policy allows, shows both, and exports the minor versions', async () => {
    await api.send('PUT', 'version-policies/tenants/acme', {
      token: staff,
      body: { talosVersions: ['1.13.7', '1.14.0'] },
    });
    await release('1.35.12', { withdrawn: 'it leaks' });
    await sync('newest', 'v1.35', '', 'v1.13');
    expect((await call('GET', 'clusters/newest')).body).toMatchObject({
      talosVersion: '1.13.7',
      kubernetesVersion: '1.35.11',
      follows: { talos: '1.13', kubernetes: '1.35' },
    });
    expect((await call('GET', 'clusters/newest/template')).body.template).toMatch(
      /version: v1\.35\n.*version: v1\.13\n/s,
    );
  });

  test('keeps its release when a newer one appears, when its own is withdrawn, and when it is resized', async () => {
    await sync('kept', 'v1.35');
    await release('1.35.13');
    expect((await sync('kept', 'v1.35')).unchanged).toBe(true);
    await Promise.all(['1.35.13', '1.35.12'].map((version) => release(version, { withdrawn: 'it leaks' })));
    expect((await call('POST', 'clusters/kept:scale', { size: 'l' })).status).toBe(202);
    await settle();
    await tick(48);
    expect((await maintenanceOf('kept')).kubernetes).toMatchObject({ version: '1.35.12', follows: '1.35' });
  });

  test('moves to the newest release of the next minor version, and is refused the previous one', async () => {
    await follower('moving', '');
    await sync('moving', 'v1.36');
    expect(await versionOf('moving')).toBe('1.36.8');
    expect(codesOf((await sync('moving', 'v1.35')).errors)).toEqual(['DOWNGRADE_REFUSED']);
  });

  test.each([
    ['v1.99', 'v1.13', 'KUBERNETES_UNKNOWN', 3],
    ['v1.35', 'v1.99', 'TALOS_UNKNOWN', 4],
    ['v1', 'v1.13', 'KUBERNETES_UNKNOWN', 3],
  ])('is refused with Kubernetes %s and Talos %s as %s', async (kubernetes, talos, code, line) => {
    expect((await sync('unknown', kubernetes, '', talos)).errors).toMatchObject([{ code, line }]);
  });

  test('makes a preview stale when a newer release appears before the sync', async () => {
    const body = { template: template('previewed', 'v1.35') };
    const { token: previewToken } = (await call('POST', 'templates:preview', body)).body;
    await release('1.35.13');
    expect((await call('POST', `templates:sync?previewToken=${previewToken}`, body)).body.code).toBe(
      'PREVIEW_STALE',
    );
  });
});

test('after two fleet upgrades, the old template syncs with a warning, and other downgrades are refused', async () => {
  await sync('git', 'v1.35.1');
  for (const kubernetesVersion of ['1.35.2', '1.36.1']) {
    await settle();
    await api.send('POST', 'fleet/upgrades', {
      token: staff,
      body: { kubernetesVersion, reason: 'fix', stages: [], patchOnly: false },
    });
    await tick();
    await settle();
    await tick();
  }
  const again = await sync('git', 'v1.35.1');
  expect([again.unchanged, again.warnings]).toMatchObject([
    true,
    [{ code: 'UPGRADED_BY_PLATFORM', line: 3 }],
  ]);
  expect((await sync('git', 'v1.35.1', 'labels: {team: a}')).unchanged).toBe(false);
  expect(await versionOf('git')).toBe('1.36.1');
  expect(codesOf((await sync('git', 'v1.35.0')).errors)).toEqual(['DOWNGRADE_REFUSED']);
  expect((await call('POST', 'clusters/git/upgrade:start', { kubernetesVersion: '1.35.1' })).status).toBe(
    409,
  );
  await sync('git', 'v1.36.2');
  expect(codesOf((await sync('git', 'v1.35.1')).errors)).toEqual(['DOWNGRADE_REFUSED']);
});

describe('an automatic patch upgrade', () => {
  test('is announced once, shows in explain, waits for the window, and leaves the template without a diff', async () => {
    await follower('nightly', CLOSED);
    await tick();
    await tick();
    const { planned, window } = (await call('GET', 'clusters/nightly/explain')).body.maintenance;
    expect(planned).toMatchObject([
      { kubernetesVersion: '1.35.12', automatic: true, notBefore: window.opensAt },
    ]);
    expect(await eventsOf('nightly', 'UpgradePlanned')).toEqual([`${planned[0].message} (1)`]);
    expect(await versionOf('nightly')).toBe('1.35.1');
    await tick(7);
    expect([await versionOf('nightly'), await isRequested('nightly')]).toEqual(['1.35.12', false]);
    expect(await sync('nightly', 'v1.35', CLOSED)).toMatchObject({ unchanged: true, warnings: [] });
  });

  test('begins a day after its notice on a cluster without a window', async () => {
    await follower('anytime', '');
    await tick();
    await tick(23);
    expect(await versionOf('anytime')).toBe('1.35.1');
    await tick(25);
    expect(await versionOf('anytime')).toBe('1.35.12');
  });

  test('can be postponed by a week once, also across a newer release, and can still be started', async () => {
    await follower('busy', CLOSED);
    await tick();
    const { planned, window } = (await call('POST', 'clusters/busy/maintenance:postpone')).body;
    expect(Date.parse(planned[0].notBefore) - Date.parse(window.opensAt)).toBe(7 * 24 * HOUR);
    await release('1.35.13');
    await tick(7);
    expect((await maintenanceOf('busy')).planned).toMatchObject([
      { kubernetesVersion: '1.35.13', notBefore: planned[0].notBefore },
    ]);
    expect((await call('POST', 'clusters/busy/maintenance:postpone')).body.code).toBe('ALREADY_POSTPONED');
    expect((await call('POST', 'clusters/busy/maintenance:start')).body).toMatchObject({
      kubernetes: { version: '1.35.13', follows: '1.35' },
      planned: [],
      postponedUntil: null,
    });
    expect(await isRequested('busy')).toBe(true);
    expect((await call('POST', 'clusters/busy/maintenance:start')).body.code).toBe('NOTHING_PLANNED');
  });

  test("shows a control plane's renewal, and starts it once it is announced", async () => {
    await sync('renewed', 'v1.35.1', CLOSED);
    const report = (reason: string): Promise<unknown> =>
      api.sql.query(`UPDATE clusters SET conditions = $1 WHERE name = 'renewed'`, [
        JSON.stringify([
          {
            type: 'ControlPlaneRenewed',
            status: 'True',
            reason,
            message: 'soon',
            lastTransitionTime: new Date(),
          },
        ]),
      ]);
    await report('RenewalNotDue');
    const { maintenance } = (await call('GET', 'clusters/renewed/explain')).body;
    expect(maintenance.renewal).toEqual({ planned: false, message: 'soon' });
    expect((await call('POST', 'clusters/renewed/maintenance:start')).body.code).toBe('NOTHING_PLANNED');
    await report('RenewalPlanned');
    expect((await call('POST', 'clusters/renewed/maintenance:start')).body.renewal.planned).toBe(true);
  });

  test('is dropped when the tenant pins the version, and planned again when it follows again', async () => {
    await follower('pinned', CLOSED);
    await tick();
    await sync('pinned', 'v1.35.1', CLOSED);
    await settle();
    await tick(7);
    expect([await versionOf('pinned'), (await maintenanceOf('pinned')).planned]).toEqual(['1.35.1', []]);
    await follower('pinned', CLOSED);
    await tick();
    expect((await maintenanceOf('pinned')).planned).toHaveLength(1);
  });

  async function oneMachineFollower(name: string): Promise<void> {
    for (const talos of ['v1.13.7', 'v1.13']) {
      const text = template(name, 'v1.35.1', 'features: {backupConfiguration: {interval: 0s}}', talos);
      await call('POST', 'templates:sync', { template: text.replace('size: m', 'size: xs') });
    }
    await settle();
  }
  const setBackup = (name: string, backup: object | null): Promise<unknown> =>
    api.sql.query('UPDATE clusters SET backup = $2 WHERE name = $1', [name, backup]);
  const BACKED_UP = {
    failures: 0,
    newest: { id: '01930b6e-7c00-7000-8000-000000000001', takenAt: '2026-01-01T00:00:00.000Z' },
  };

  test('is not announced to one machine without a backup, whose tenant is told the remedy once', async () => {
    await oneMachineFollower('lonely');
    await api.sql.query('DELETE FROM events');
    for (const hours of [0, 25, 25.1, 50]) {
      await tick(hours);
    }
    expect(await eventsOf('lonely', 'UpgradeSkipped')).toEqual([
      expect.stringMatching(/Talos 1\.13\.\d+ skips this cluster: .*Turn backups on.*\(1\)$/),
    ]);
    expect([await eventsOf('lonely', 'UpgradePlanned'), (await maintenanceOf('lonely')).planned]).toEqual([
      [],
      [],
    ]);
    expect((await api.send('GET', 'fleet/upgrades', { token: staff })).body.items).toMatchObject([
      { message: '0 of 1 cluster upgraded, 1 skipped (no backup: 1)' },
    ]);
    const { rows } = await api.sql.query("SELECT message FROM events WHERE reason = 'FleetUpgradeSucceeded'");
    expect(rows).toEqual([]);
  });

  test('is announced and installed once the skipped cluster has a backup', async () => {
    await oneMachineFollower('saved');
    await tick();
    await setBackup('saved', BACKED_UP);
    await tick(25);
    expect(await eventsOf('saved', 'UpgradePlanned')).toEqual([expect.stringMatching(/\(1\)$/)]);
    expect((await call('GET', 'clusters/saved')).body.talosVersion).toBe('1.13.7');
    const [{ talosVersion }] = (await maintenanceOf('saved')).planned;
    await tick(50);
    expect((await call('GET', 'clusters/saved')).body.talosVersion).toBe(talosVersion);
  });

  test('is announced and skipped once if the backup is lost after the announcement', async () => {
    await oneMachineFollower('lost');
    await setBackup('lost', BACKED_UP);
    await tick();
    await setBackup('lost', null);
    for (const hours of [25, 25.1, 50, 75, 75.1]) {
      await tick(hours);
    }
    expect(await eventsOf('lost', 'UpgradePlanned')).toEqual([expect.stringMatching(/\(1\)$/)]);
    expect(await eventsOf('lost', 'UpgradeSkipped')).toEqual([
      expect.stringMatching(/did not start.*\(1\)$/),
    ]);
  });

  test('that cannot start is announced once, however often it is tried', async () => {
    await follower('rejected', '');
    const refusal = new DomainError('refused', 'CHANGE_REFUSED', 'a patch does not suit the release');
    const commands = jest.spyOn(api.app.get(CommandBus), 'execute').mockRejectedValue(refusal);
    try {
      for (const hours of [0, 25, 25.1, 50, 75, 75.1]) {
        await tick(hours);
      }
    } finally {
      commands.mockRestore();
    }
    expect(await eventsOf('rejected', 'UpgradeSkipped')).toEqual([expect.stringMatching(/\(2\)$/)]);
    expect(await eventsOf('rejected', 'UpgradePlanned')).toEqual([expect.stringMatching(/\(1\)$/)]);
  });

  test('can be postponed although one that never ran was postponed long ago', async () => {
    await follower('later', CLOSED);
    await api.sql.query(
      `UPDATE clusters SET maintenance = '{"postponedUntil": "2020-01-01T00:00:00.000Z"}' WHERE name = 'later'`,
    );
    await tick();
    expect((await call('POST', 'clusters/later/maintenance:postpone')).status).toBe(200);
  });

  test("halts after its first cluster fails, blocks no operator's upgrade, and stays aborted", async () => {
    await follower('first', OPEN);
    await follower('second', OPEN);
    const versions = async (): Promise<string[]> =>
      [await versionOf('first'), await versionOf('second')].sort();
    await tick();
    await settle('ComponentTimedOut');
    await tick(0.5);
    const [run] = (await api.send('GET', 'fleet/upgrades', { token: staff })).body.items;
    expect([run.state, run.automatic, await versions()]).toEqual(['Halted', true, ['1.35.1', '1.35.12']]);
    const spared = (await versionOf('first')) === '1.35.1' ? 'first' : 'second';
    expect((await call('POST', `clusters/${spared}/maintenance:start`)).body.detail).toContain('on hold');
    await api.send('POST', `fleet/upgrades/${run.id}:abort`, { token: staff, body: {} });
    await tick();
    await tick(48);
    expect(await versions()).toEqual(['1.35.1', '1.35.12']);
    await release('1.35.13');
    await tick(6);
    const body = { talosVersion: '1.14.0', reason: 'fix', patchOnly: false };
    expect((await api.send('POST', 'fleet/upgrades', { token: staff, body })).status).toBe(201);
  });
});

describe('outside the window', () => {
  test.each([
    { overridesWindow: false, version: '1.35.1', told: [] },
    {
      overridesWindow: true,
      version: '1.35.2',
      told: ['a platform operator overrode the maintenance window: CVE-1 (1)'],
    },
  ])(
    'a fleet upgrade with overridesWindow $overridesWindow leaves the cluster at $version',
    async ({ overridesWindow, version, told }) => {
      const name = `fleet-${overridesWindow}`;
      await sync(name, 'v1.35.1', CLOSED);
      await settle();
      await api.send('POST', 'fleet/upgrades', {
        token: staff,
        body: { kubernetesVersion: '1.35.2', reason: 'CVE-1', overridesWindow },
      });
      await tick();
      expect([
        await versionOf(name),
        await isRequested(name),
        await eventsOf(name, 'MaintenanceWindowOverridden'),
      ]).toEqual([version, overridesWindow, told]);
    },
  );

  test('an override whose upgrade is refused is neither shown to the tenant nor audited', async () => {
    await sync('refused', 'v1.35.1', CLOSED, 'v1.13.7');
    await settle();
    const body = { talosVersion: '1.13.9', reason: 'CVE-3', overridesWindow: true };
    await api.send('POST', 'fleet/upgrades', { token: staff, body });
    await api.send('PUT', 'version-policies/tenants/acme', {
      token: staff,
      body: { talosVersions: ['1.13.7'] },
    });
    await tick();
    expect(await eventsOf('refused', 'UpgradeSkipped')).toHaveLength(1);
    expect([await eventsOf('refused', 'MaintenanceWindowOverridden'), await overridesOf('refused')]).toEqual([
      [],
      [],
    ]);
  });

  test('an operator who starts a planned upgrade overrides the window once', async () => {
    await follower('hurried', CLOSED);
    await tick();
    await api.send('POST', 'tenants/acme/clusters/hurried/maintenance:override', {
      token: staff,
      body: { reason: 'CVE-4' },
    });
    expect([await versionOf('hurried'), await overridesOf('hurried')]).toEqual([
      '1.35.12',
      [{ reason: 'CVE-4' }],
    ]);
  });

  test('an operator starts waiting work with a reason that is audited and shown, and a tenant cannot use that route', async () => {
    await sync('urgent', 'v1.35.1', CLOSED);
    await settle('OutsideWindow');
    const path = 'clusters/urgent/maintenance:override';
    const body = { reason: 'CVE-2' };
    expect((await call('POST', path, body)).status).toBe(403);
    expect((await api.send('POST', `tenants/acme/${path}`, { token: staff, body })).status).toBe(200);
    expect([await isRequested('urgent'), (await maintenanceOf('urgent')).override.reason]).toEqual([
      true,
      'CVE-2',
    ]);
    expect(await overridesOf('urgent')).toEqual([{ reason: 'CVE-2' }]);
  });

  test.each([
    ['start', 'DisruptionBudget', false],
    ['override', 'OutsideWindow', false],
    ['override', 'DisruptionBudget', true],
  ])(
    'maintenance:%s of work that waits as %s overrides disruption budgets: %s',
    async (verb, reason, overrides) => {
      const name = `${verb}-${reason.toLowerCase()}`;
      await sync(name, 'v1.35.1');
      await settle(reason, 'TalosUpToDate');
      const sent = verb === 'start' ? { token, body: {} } : { token: staff, body: { reason: 'CVE-5' } };
      const { status } = await api.send('POST', `tenants/acme/clusters/${name}/maintenance:${verb}`, sent);
      const { rows } = await api.sql.query(
        `SELECT (maintenance ->> 'startedAt')::timestamptz >= changes_requested_at AS started,
              maintenance ? 'budgetsOverriddenAt' AS overrides FROM clusters WHERE name = $1`,
        [name],
      );
      expect([status, rows]).toEqual([200, [{ started: true, overrides }]]);
      expect(await eventsOf(name, 'DisruptionBudgetOverridden')).toHaveLength(Number(overrides));
    },
  );

  test("a pool's drainTimeout outlasts its removal from the template", async () => {
    const pool = '---\nkind: Workers\nmachines: [11111111-1111-1111-1111-111111111111]\ndrainTimeout: 20m\n';
    await call('POST', 'templates:sync', { template: template('pooled', 'v1.35.1') + pool });
    await sync('pooled', 'v1.35.1');
    const { rows } = await api.sql.query(
      `SELECT replicas, drain_timeout_seconds AS seconds FROM machine_sets WHERE role = 'worker'`,
    );
    expect(rows).toEqual([{ replicas: 0, seconds: 1200 }]);
  });

  test("a sync of the unchanged file gets an operation of its own, and leaves the platform's upgrade running", async () => {
    await follower('ci', OPEN);
    await tick();
    await settle('OutsideWindow');
    const first = await sync('ci', 'v1.35', OPEN);
    const second = await sync('ci', 'v1.35', OPEN);
    expect([first.unchanged, first.kind, second.id]).toEqual([true, 'update', first.id]);
    const { rows } = await api.sql.query(
      "SELECT state FROM operations WHERE cluster_name = 'ci' AND kind = 'upgrade-kubernetes'",
    );
    expect(rows).toEqual([{ state: 'Pending' }]);
  });

  test('a new patch can be rolled back to the current ones while a config change waits', async () => {
    const patch = (name: string): string =>
      `${CLOSED}\npatches: [{name: ${name}, inline: {cluster: {proxy: {disabled: ${name === 'good'}}}}}]`;
    await sync('reverting', 'v1.35.1', patch('good'));
    await settle('OutsideWindow', 'ConfigUpToDate');
    await sync('reverting', 'v1.35.1', patch('bad'));
    const { rows } = await api.sql.query("SELECT good_patches FROM clusters WHERE name = 'reverting'");
    expect(JSON.stringify(rows)).toContain('disabled: true');
  });

  test("a tenant's change that starts the platform's waiting config is recorded as carrying it", async () => {
    await sync('carrier', 'v1.35.1', CLOSED);
    const waiting = {
      type: 'ConfigUpToDate',
      status: 'False',
      reason: 'OutsideWindow',
      message: '',
      lastTransitionTime: new Date(),
    };
    await api.sql.query("UPDATE clusters SET conditions = $1 WHERE name = 'carrier'", [
      JSON.stringify([waiting]),
    ]);
    await sync('carrier', 'v1.35.1', `${CLOSED}\npatches: [{name: a, inline: {machine: {env: {A: b}}}}]`);
    const { rows } = await api.sql.query(
      "SELECT maintenance -> 'carried' AS carried FROM clusters WHERE name = 'carrier'",
    );
    expect(rows).toEqual([{ carried: { request: 1, hasTenantChange: true } }]);
  });

  test('patches that wait with a blocked reboot do not become the last good ones', async () => {
    const patch = (name: string): string =>
      `${CLOSED}\npatches: [{name: ${name}, inline: {machine: {nodeLabels: {patch: ${name}}}}}]`;
    await sync('unproven', 'v1.35.1', patch('good'));
    await settle('OutsideWindow', 'ConfigUpToDate');
    await sync('unproven', 'v1.35.1', patch('waiting'));
    await settle('DisruptionBudget', 'ConfigUpToDate');
    await api.sql.query("UPDATE clusters SET blocked_drain = $1 WHERE name = 'unproven'", [
      { kind: 'config', holdsTenantChange: true },
    ]);
    await sync('unproven', 'v1.35.1', patch('next'));
    const { rows } = await api.sql.query("SELECT good_patches FROM clusters WHERE name = 'unproven'");
    expect(JSON.stringify(rows)).toContain('patch: good');
  });

  test('an upgrade of which only the bootstrap manifests are left can be started', async () => {
    await sync('manifests', 'v1.35.1', CLOSED);
    await settle('OutsideWindow', 'BootstrapManifestsUpToDate');
    expect((await call('POST', 'clusters/manifests/maintenance:start')).status).toBe(200);
  });

  test.each([
    ['a label', `${CLOSED}\nlabels: {team: a}`, false],
    ['the window', windowIn(9), false],
    ['a patch', `${CLOSED}\npatches: [{name: note, inline: {cluster: {proxy: {disabled: true}}}}]`, true],
  ])('a change of %s starts waiting work only if it reconfigures machines', async (what, more, starts) => {
    const name = what.replace(' ', '-');
    await sync(name, 'v1.35.1', CLOSED);
    await settle('OutsideWindow');
    const { warnings } = await sync(name, 'v1.35.1', more);
    expect([await isRequested(name), codesOf(warnings).includes('MAINTENANCE_STARTS')]).toEqual([
      starts,
      starts,
    ]);
  });
});

test('a cluster is warned once, 60 days before the support of its minor version ends', async () => {
  await sync('aging', 'v1.36.1', '', 'v1.14.0');
  await settle();
  await api.sql.query("UPDATE clusters SET created_at = '2026-01-01'");
  await patches.warnOfSupport(new Date('2027-04-28'));
  expect(await eventsOf('aging', 'VersionSupportEnding')).toEqual([]);
  await patches.warnOfSupport(new Date('2027-04-30'));
  await patches.warnOfSupport(new Date('2027-05-30'));
  expect(await eventsOf('aging', 'VersionSupportEnding')).toEqual([
    'support for Kubernetes 1.36 ends on 2027-06-28; upgrade to the next minor version (1)',
  ]);
});

test('a webhook is sent the warning about support and the override of a window', async () => {
  const events = ['version.support_ending', 'maintenance_window.overridden'];
  await api.send('POST', 'tenants/acme/webhooks', {
    token: await api.token('acme', 'admin'),
    body: { name: 'pager', url: 'https://ops.example.com/quorate', events },
  });
  await sync('told', 'v1.36.1', CLOSED, 'v1.14.0');
  await settle('OutsideWindow');
  await api.sql.query("UPDATE clusters SET created_at = '2026-01-01'");
  await patches.warnOfSupport(new Date('2027-04-30'));
  await api.send('POST', 'tenants/acme/clusters/told/maintenance:override', {
    token: staff,
    body: { reason: 'CVE-3' },
  });
  await api.publish();
  await queueNotifications(new NotificationRepository(api.app.get(SystemPrisma)));
  const { rows } = await api.sql.query(
    "SELECT notification ->> 'type' AS type FROM webhook_deliveries ORDER BY 1 DESC",
  );
  expect(rows).toEqual(events.map((type) => ({ type })));
});

test('the feed adds its releases after 72 hours, ignores other answers, and does not restore a withdrawn release', async () => {
  const files: Record<string, string> = {
    '/release/stable-1.35.txt': 'v1.35.14\n',
    '/release/stable-1.36.txt': 'v1.36.9',
    '/release/stable-1.37.txt': '<html>',
  };
  const server = createServer(({ url = '' }, response) =>
    response.writeHead(url in files ? 200 : 404).end(files[url]),
  );
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/release`;
  await release('1.36.9', { withdrawn: 'it leaks' });
  await new RefreshReleases({
    url: KUBERNETES_FEED + url,
    factory: new HttpKubernetesFeed({ url }),
    select: (versions) => versions,
    feed: new PrismaReleaseFeed(api.app.get(SystemPrisma)),
    now: () => new Date(),
    jitter: () => 0,
  }).runIfDue();
  server.close();
  const latest = async (): Promise<string[]> => {
    const { items } = (await api.send('GET', 'kubernetes-releases', { token })).body as {
      items: { latest: string }[];
    };
    return items.slice(0, 3).map((minor) => minor.latest);
  };
  expect(await latest()).toEqual(['1.37.4', '1.36.8', '1.35.12']);
  await api.sql.query("UPDATE kubernetes_releases SET discovered_at = discovered_at - interval '72 hours'");
  expect(await latest()).toEqual(['1.37.4', '1.36.8', '1.35.14']);
  expect((await api.send('GET', 'releases', { token })).body.refreshedAt).toBeNull();
});

describe('the warning about the end of support', () => {
  const ENDED = 'support for Kubernetes 1.33 ended on 2026-06-28';

  beforeAll(() => fixSupportDate(api));

  async function warningsOf(name: string): Promise<string[]> {
    await api.sql.query("UPDATE clusters SET created_at = '2026-01-01'");
    await patches.warnOfSupport(new Date('2026-10-01'));
    const all = [...(await maintenanceOf(name)).warnings, ...(await eventsOf(name, 'VersionSupportEnding'))];
    return all.filter((text: string) => text.includes('Kubernetes'));
  }

  test('names an unfinished upgrade instead of advising one', async () => {
    await sync('underway', 'v1.33.2');
    await settle('Upgrading');
    const text = `${ENDED}; the upgrade to 1.33.2 has not finished, and a minor upgrade must follow it`;
    expect(await warningsOf('underway')).toEqual([text, `${text} (1)`]);
  });

  test("names the platform's upgrade to the next minor version instead of advising one", async () => {
    await sync('enrolled', 'v1.33.2', CLOSED);
    await settle();
    const body = { kubernetesVersion: 'v1.34.3', reason: 'support has ended', patchOnly: false };
    expect((await api.send('POST', 'fleet/upgrades', { token: staff, body })).status).toBe(201);
    const text = `${ENDED}; the platform will upgrade the cluster to 1.34.3`;
    expect(await warningsOf('enrolled')).toEqual([text, `${text} (1)`]);
  });
});

describe('the upgrade order', () => {
  let count = 0;
  let dev: string;
  let staging: string;
  let prod: string;
  const versions = (): Promise<string[]> => Promise.all([dev, staging, prod].map(versionOf));
  const startUpgrade = (query = '', more = {}): Promise<Answered> =>
    api.send('POST', `fleet/upgrades${query}`, {
      token: staff,
      body: { kubernetesVersion: '1.35.2', reason: 'fix', stages: [], ...more },
    });

  async function create(version: string): Promise<void> {
    count += 1;
    dev = `dev-${count}`;
    staging = `staging-${count}`;
    prod = `prod-${count}`;
    for (const [name, order] of [
      [dev, 'early'],
      [staging, 'normal'],
      [prod, 'late'],
    ] as const) {
      await sync(name, 'v1.35.1', `upgradeOrder: ${order}`);
      await sync(name, version, `upgradeOrder: ${order}`);
    }
    await settle();
  }

  test('is shown in a preview and an export, and a wrong one is refused at its line', async () => {
    const body = { template: template('placed', 'v1.35', 'upgradeOrder: late') };
    expect(JSON.stringify((await call('POST', 'templates:preview', body)).body)).toContain(
      'waits at most 20 days',
    );
    await sync('placed', 'v1.35', 'upgradeOrder: late');
    expect((await call('GET', 'clusters/placed/template')).body.template).toContain('upgradeOrder: late');
    expect((await sync('placed', 'v1.35', 'upgradeOrder: last')).errors).toMatchObject([
      { code: 'UPGRADE_ORDER_UNKNOWN', line: 5 },
    ]);
  });

  test('takes a patch to dev, staging and prod, each after a soak, and names the earlier cluster only to its readers', async () => {
    await create('v1.35');
    await tick();
    await tick(25);
    expect(await versions()).toEqual(['1.35.12', '1.35.1', '1.35.1']);
    await settle();
    await tick(26);
    expect((await maintenanceOf(staging)).holds).toMatchObject([
      { cause: 'soaking', cluster: dev, message: expect.stringContaining(dev) },
    ]);
    const { token: limited } = (
      await api.send('POST', 'tenants/acme/tokens', {
        token: await api.token('acme', 'admin'),
        body: { name: 'limited', role: 'viewer', clusters: [staging] },
      })
    ).body;
    const { body } = await api.send('GET', `tenants/acme/clusters/${staging}/explain`, { token: limited });
    expect(body.maintenance.holds).toMatchObject([{ cause: 'soaking', cluster: null }]);
    expect(JSON.stringify(body)).not.toContain(dev);
    await tick(28);
    expect(await versions()).toEqual(['1.35.12', '1.35.12', '1.35.1']);
    await settle();
    await tick(29);
    await tick(31);
    expect(await versions()).toEqual(['1.35.12', '1.35.12', '1.35.12']);
  });

  test('shows one hold when an automatic patch and an operator bring the same release', async () => {
    await create('v1.35');
    await tick();
    await tick(25);
    await settle('ComponentTimedOut');
    const { id } = (await startUpgrade('', { kubernetesVersion: '1.35.12' })).body;
    await api.send('POST', `fleet/upgrades/${id}:pause`, { token: staff, body: {} });
    await tick(25);
    await tick(25);
    const { planned, holds } = await maintenanceOf(prod);
    expect([planned.length, holds]).toMatchObject([2, [{ cause: 'failed', cluster: dev }]]);
  });

  test("skips the clusters that a failure holds in an operator's upgrade and in the next, until they are released", async () => {
    await create('v1.35.1');
    expect((await startUpgrade('?dryRun=true')).body.clusters).toMatchObject([
      { name: `acme/${dev}`, upgradeOrder: 'early' },
      { name: `acme/${staging}`, waitsFor: `acme/${dev}` },
      { name: `acme/${prod}`, waitsFor: `acme/${staging}` },
    ]);
    const { id } = (await startUpgrade()).body;
    await tick();
    await settle('ComponentTimedOut');
    await tick();
    await tick();
    expect((await maintenanceOf(prod)).holds).toMatchObject([{ cause: 'failed', cluster: dev, until: null }]);
    expect(await eventsOf(prod, 'UpgradeHeld')).toEqual([
      'the upgrade to Kubernetes 1.35.2 is held, because it failed or was taken back on an earlier cluster (1)',
    ]);
    await api.send('POST', `fleet/upgrades/${id}:resume`, { token: staff, body: {} });
    await tick();
    expect((await api.send('GET', `fleet/upgrades/${id}`, { token: staff })).body.state).toBe('Succeeded');
    await startUpgrade();
    await tick();
    expect(await versions()).toEqual(['1.35.2', '1.35.1', '1.35.1']);
    expect(await eventsOf(prod, 'UpgradeSkipped')).toEqual([expect.stringMatching(/held it.*\(2\)$/)]);

    await call('POST', `clusters/${staging}/maintenance:release`);
    await startUpgrade();
    await tick();
    expect(await versions()).toEqual(['1.35.2', '1.35.2', '1.35.1']);
    expect((await maintenanceOf(prod)).holds).toMatchObject([{ cause: 'failed' }]);
    const release = await api.send('POST', `tenants/acme/clusters/${prod}/maintenance:release`, {
      token: staff,
      body: {},
    });
    expect(release.body.holds).toEqual([]);
    await tick();
    expect((await maintenanceOf(prod)).holds).toMatchObject([{ cause: 'unfinished', cluster: staging }]);
    expect(await eventsOf(prod, 'OperatorAction')).toEqual([expect.stringMatching(/^a platform operator/)]);
  });
});
