/** The backup interval of control planes on a tenant's machines, in new clusters and in those that release 0.8.0 stored. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { MIGRATIONS_DIR } from '../../src/infrastructure/prisma/platform-backups/replay-migrations';
import { newId } from '../../src/platform/ids';
import { createTestApi, type Answered, type TestApi } from '../support/api';

const MIGRATION = readFileSync(
  path.join(MIGRATIONS_DIR, '20270106010002_chosen_backup_intervals/migration.sql'),
  'utf8',
);

let api: TestApi;
let token: string;
let count = 0;
beforeAll(async () => {
  api = await createTestApi();
  token = await api.token('acme', 'operator');
});
afterAll(() => api.close());

const every = (interval: string): string => `features:\n  backupConfiguration:\n    interval: ${interval}\n`;

class OwnCluster {
  readonly name = `own-${(count += 1)}`;
  private readonly machine = newId();

  sync(fields: string): Promise<Answered> {
    return this.syncText(
      `kind: Cluster\nname: ${this.name}\nkubernetes: {version: v1.34.1}\ntalos: {version: v1.13.9}\n${fields}` +
        `---\nkind: ControlPlane\nmachines: [${this.machine}]\n`,
    );
  }

  async syncExport(): Promise<void> {
    const { body } = await api.send('GET', `tenants/acme/clusters/${this.name}/template`, { token });
    await this.syncText(body.template);
  }

  /** Creates it as release 0.8.0 did, and migrates it. */
  async store(fields: string, seconds: number): Promise<void> {
    await this.sync(fields);
    await api.sql.query(
      `UPDATE clusters SET spec = jsonb_set(spec - 'explicitBackupInterval', '{features,backupIntervalSeconds}', $2) WHERE name = $1`,
      [this.name, seconds],
    );
    await api.sql.query(MIGRATION);
  }

  async read(): Promise<{ generation: number; seconds: number; isNamed: boolean }> {
    const { rows } = await api.sql.query(
      `SELECT generation, spec #> '{features,backupIntervalSeconds}' AS seconds, spec ? 'explicitBackupInterval' AS "isNamed"
       FROM clusters WHERE name = $1`,
      [this.name],
    );
    return rows[0];
  }

  private async syncText(template: string): Promise<Answered> {
    const answer = await api.send('POST', 'tenants/acme/templates:sync', { token, body: { template } });
    expect(answer).toMatchObject({ status: 202 });
    return answer;
  }
}

test('a new cluster is hourly, 0s turns backups off, and without that line it is hourly again', async () => {
  const cluster = new OwnCluster();
  await cluster.sync('');
  expect(await cluster.read()).toMatchObject({ seconds: 3600 });
  await cluster.sync(every('0s'));
  await cluster.syncExport();
  expect(await cluster.read()).toEqual({ generation: 2, seconds: 0, isNamed: true });
  await cluster.sync('');
  expect(await cluster.read()).toMatchObject({ seconds: 3600 });
});

test.each([
  ['', 0, false],
  ['# features: {backupConfiguration: {interval: 0s}}\n', 0, false],
  [every('0s'), 0, true],
  ['features: {backupConfiguration: {interval: 0}}\n', 0, true],
  [every('1h'), 3600, true],
  [every('6h'), 21_600, false],
])(
  'a stored cluster with %j keeps %i s, and its file and its export sync unchanged',
  async (fields, seconds, isNamed) => {
    const cluster = new OwnCluster();
    await cluster.store(fields, seconds);
    await cluster.sync(fields);
    await cluster.syncExport();
    expect(await cluster.read()).toEqual({ generation: 1, seconds, isNamed });
  },
);

test('a stored cluster without backups keeps none through a change and an upgrade', async () => {
  const cluster = new OwnCluster();
  await cluster.store('', 0);
  await cluster.sync('labels: {team: a}\n');
  await api.send('POST', `tenants/acme/clusters/${cluster.name}/upgrade:start`, {
    token,
    body: { kubernetesVersion: 'v1.34.2' },
  });
  expect(await cluster.read()).toEqual({ generation: 3, seconds: 0, isNamed: false });
});

test.each([
  ['1h', 3600],
  ['0s', 0],
])('a stored cluster without backups records the choice of %s', async (interval, seconds) => {
  const cluster = new OwnCluster();
  await cluster.store('', 0);
  await cluster.sync(every(interval));
  expect(await cluster.read()).toEqual({ generation: 2, seconds, isNamed: true });
});
