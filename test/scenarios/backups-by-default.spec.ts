/** What is backed up when nobody asks for it, through the API and on simulated machines. */
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { hashToken } from '../../src/platform/api-token';
import { Lifecycle } from '../../src/platform/lifecycle/lifecycle';
import { send, startApi, type Answered } from '../support/api';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

const TOKEN = `qt_${'a'.repeat(43)}`;
const OWN = 'machineClass: { name: own, size: 1 }';
const MANAGED = 'managed: { enabled: true, size: xs }';

let world: ClusterFixture;
let api: NestFastifyApplication;

async function start(settings: Record<string, string> = {}): Promise<void> {
  world = await ClusterFixture.start(settings);
  await world.sql.query(
    `INSERT INTO api_tokens (id, tenant_id, name, role, hash) VALUES (gen_random_uuid(), $1, 'test', 'admin', $2)`,
    [world.tenantId, Buffer.from(hashToken(TOKEN))],
  );
  // The fixture has only one provider, so it also supplies the tenant's machines.
  await world.sql.query(
    `INSERT INTO machine_classes (id, tenant_id, name, provider_id, shape) SELECT id, $1, 'own', id, '{}' FROM providers`,
    [world.tenantId],
  );
  const { DATABASE_URL: appUrl = '', DATABASE_SYSTEM_URL: systemUrl = '' } = world.env;
  // The api role has none of the workers' backup settings.
  api = await startApi({ appUrl, systemUrl }, { ...world.env, BACKUP_DIR: '', BACKUPS: 'on', ...settings });
}

async function stop(): Promise<void> {
  await api.get(Lifecycle).stop();
  await api.close();
  await world.stop();
}

const call = (method: 'GET' | 'POST' | 'DELETE', url: string, body?: object): Promise<Answered> =>
  send(api, method, `tenants/acme/${url}`, { token: TOKEN, body });

const sync = (
  name: string,
  controlPlane: string,
  { talos = '1.13.8', kubernetes = '1.34.3', query = '' } = {},
): Promise<Answered> =>
  call('POST', `templates:sync${query}`, {
    template: `kind: Cluster
name: ${name}
kubernetes: { version: v${kubernetes} }
talos: { version: v${talos} }
---
kind: ControlPlane
${controlPlane}
`,
  });

async function succeeds({ status, body }: Answered): Promise<void> {
  expect({ status, body }).toMatchObject({ status: 202 });
  const state = async (): Promise<unknown> => (await call('GET', `operations/${body.id}`)).body.state;
  await eventually(`the ${body.kind} succeeds`, async () => (await state()) === 'Succeeded', LIMIT_MS);
}

const read = async (name: string): Promise<Answered['body']> => (await call('GET', `clusters/${name}`)).body;

/** A file takes the place of the cluster's directory in the store. */
function breakBackups(clusterId: string): void {
  const folder = path.join(world.env['BACKUP_DIR'] ?? '', clusterId);
  rmSync(folder, { recursive: true, force: true });
  writeFileSync(folder, '');
}

describe('with a backup store', () => {
  beforeAll(() => start(), LIMIT_MS);
  afterAll(stop, LIMIT_MS);

  test(
    "a control plane on the tenant's machines is backed up hourly, before a minor upgrade and before its deletion",
    async () => {
      await succeeds(await sync('own', OWN));
      const { id, backup } = await read('own');
      expect(backup.intervalSeconds).toBe(3600);
      // If the scheduled backup began just after the upgrade's request, it would serve as the upgrade's.
      await eventually('the scheduled backup', async () => (await world.backups(id)).length > 0, LIMIT_MS);
      await succeeds(await sync('own', OWN, { kubernetes: '1.35.2', query: '?accept=minor' }));
      await succeeds(await call('DELETE', 'clusters/own'));
      const reasons = (await world.backups(id)).map(({ reason }) => reason);
      expect(reasons.slice(0, 2)).toEqual(['deletion', 'minor-upgrade']);
    },
    3 * LIMIT_MS,
  );

  test(
    'after a Talos upgrade with a waiver, a minor upgrade waits for a failing backup until it gets its own',
    async () => {
      await succeeds(await sync('waived', MANAGED));
      await succeeds(await sync('waived', MANAGED, { talos: '1.13.9', query: '?allowUnprotected=true' }));
      const { id } = await read('waived');
      breakBackups(id);
      const minor = { talos: '1.13.9', kubernetes: '1.35.2' };
      await sync('waived', MANAGED, { ...minor, query: '?accept=minor' });
      const isWaiting = async (): Promise<boolean> => {
        const { rowCount } = await world.sql.query(
          `SELECT FROM clusters WHERE id = $1 AND explain::text ~ 'BackupFailing'`,
          [id],
        );
        return rowCount === 1;
      };
      await eventually('the upgrade waits for the backup', isWaiting, LIMIT_MS);
      expect((await read('waived')).runningVersions.kubernetes).toEqual(['1.34.3']);
      await succeeds(await sync('waived', MANAGED, { ...minor, query: '?allowUnprotected=true' }));
    },
    3 * LIMIT_MS,
  );

  test(
    'a stored cluster without backups keeps none, and its health check and one event say so',
    async () => {
      await succeeds(await sync('stored', OWN));
      const { id } = await read('stored');
      await world.sql.query(
        `UPDATE clusters SET spec = jsonb_set(spec, '{features,backupIntervalSeconds}', '0') WHERE id = $1`,
        [id],
      );
      await world.hint(id);
      const events = (): Promise<string[]> => world.events(id, 'BackupsNotScheduled');
      await eventually('the event', async () => (await events()).length > 0, LIMIT_MS);
      await succeeds(await sync('stored', OWN));
      expect(await read('stored')).toMatchObject({
        state: 'Ready',
        generation: 1,
        conditions: expect.arrayContaining([
          expect.objectContaining({ type: 'BackedUp', status: 'False', reason: 'BackupsNotScheduled' }),
        ]),
      });
      expect(await events()).toEqual([expect.stringContaining('nothing is backed up')]);
    },
    2 * LIMIT_MS,
  );
});

describe('without a backup store', () => {
  afterEach(stop, LIMIT_MS);

  test(
    'a new managed cluster is refused',
    async () => {
      await start({ BACKUP_DIR: '' });
      expect((await sync('lone', MANAGED)).body.errors).toMatchObject([{ code: 'BACKUP_STORE_MISSING' }]);
    },
    LIMIT_MS,
  );

  test(
    'with BACKUPS=off, a managed cluster says that nothing is backed up, and is deleted without a waiver',
    async () => {
      await start({ BACKUP_DIR: '', BACKUPS: 'off' });
      await succeeds(await sync('lone', MANAGED));
      expect(await read('lone')).toMatchObject({
        backup: { intervalSeconds: 0 },
        conditions: expect.arrayContaining([
          expect.objectContaining({ type: 'BackedUp', status: 'False', reason: 'NoBackupStore' }),
        ]),
      });
      await succeeds(await call('DELETE', 'clusters/lone'));
    },
    2 * LIMIT_MS,
  );
});
