/** A fleet upgrade makes no minor upgrade by default, and counts every cluster that it skips. */
import { QueryBus } from '@nestjs/cqrs';
import { FleetUpgradeRunner } from '../../src/modules/fleet-upgrades/run-fleet-upgrades';
import { PlanUpgrade } from '../../src/modules/upgrades/plan-upgrade.query';
import { createTestApi, type Answered, type TestApi } from '../support/api';
import { writeReports } from '../support/write-reports';

let api: TestApi;
let operator: string;

const asOperator = (method: 'GET' | 'POST' | 'PUT', path: string, body?: object): Promise<Answered> =>
  api.send(method, path, { token: operator, body });
const rowsOf = async (text: string): Promise<Answered['body'][]> => (await api.sql.query(text)).rows;

async function create(path: string, talos: string, kubernetes: string, hasBackups = true): Promise<void> {
  const [tenant, name] = path.split('/') as ['acme' | 'globex', string];
  const features = hasBackups ? '' : 'features: {backupConfiguration: {interval: 0s}}\n';
  const template = `kind: Cluster\nname: ${name}\nkubernetes: {version: v${kubernetes}}\ntalos: {version: v${talos}}\n${features}---\nkind: ControlPlane\nmanaged: {enabled: true, size: ${hasBackups ? 'm' : 'xs'}}\n`;
  const sent = { token: await api.token(tenant, 'operator'), body: { template } };
  expect((await api.send('POST', `tenants/${tenant}/templates:sync`, sent)).status).toBe(202);
  await settle();
}

const settle = (): Promise<unknown> =>
  api.sql.query(
    `UPDATE clusters SET bootstrapped_at = now(), observed_generation = generation, state = 'Ready', conditions = '[]'`,
  );

/** Every cluster finishes its upgrade between two runs of the job. */
async function runToEnd(id: string): Promise<Answered['body']> {
  for (let run = 0; run < 6; run += 1) {
    await writeReports(api);
    await api.app.get(FleetUpgradeRunner).poll(new Date());
    await settle();
  }
  return (await asOperator('GET', `fleet/upgrades/${id}`)).body;
}

beforeAll(async () => {
  api = await createTestApi();
  operator = await api.token('platform', 'platform-admin');
});
afterAll(() => api.close());

test('a Kubernetes patch release leaves a cluster of the previous minor version alone, until patchOnly is false', async () => {
  await create('acme/pinned', '1.14.9', '1.35.0');
  const request = { kubernetesVersion: 'v1.36.8', reason: 'security patch' };
  const version = `SELECT spec ->> 'kubernetesVersion' AS version FROM clusters`;
  expect((await asOperator('POST', 'fleet/upgrades', request)).body).toMatchObject({
    code: 'FLEET_UPGRADE_EMPTY',
    help: expect.stringContaining('--include-minor'),
  });
  await writeReports(api);
  await api.app.get(FleetUpgradeRunner).poll(new Date());
  expect(await rowsOf(version)).toEqual([{ version: '1.35.0' }]);

  await runToEnd((await asOperator('POST', 'fleet/upgrades', { ...request, patchOnly: false })).body.id);
  expect(await rowsOf(version)).toEqual([{ version: '1.36.8' }]);
});

describe('in a fleet with clusters that cannot be upgraded', () => {
  const REQUEST = { talosVersion: '1.13.9', reason: 'a fix', soakSeconds: 0 };
  const FORESEEN = 'no backup: 1, no direct upgrade: 1, version policy: 1, would be a minor upgrade: 1';

  beforeAll(async () => {
    await create('acme/first', '1.13.8', '1.34.3');
    await create('acme/second', '1.13.8', '1.34.3');
    await create('acme/single', '1.13.8', '1.34.3', false);
    await create('acme/previous', '1.12.6', '1.34.3');
    await create('acme/ancient', '1.8.2', '1.31.1');
    await create('globex/bound', '1.13.8', '1.34.3');
    await asOperator('PUT', 'version-policies/tenants/globex', { talosVersions: ['1.13.8'] });
    await api.sql.query('DELETE FROM events');
  });
  afterEach(() => jest.restoreAllMocks());

  test('the preview gives each its reason, numbers the stages consecutively, and checks one whole template', async () => {
    const executed = jest.spyOn(api.app.get(QueryBus), 'execute');
    const { body } = await asOperator('POST', 'fleet/upgrades?dryRun=true', REQUEST);
    const clusters = body.clusters as { name: string; stage: number | null; skip?: { cause: string } }[];
    expect(clusters.map(({ stage }) => stage)).toEqual([1, 2, null, null, null, null]);
    expect(Object.fromEntries(clusters.slice(2).map(({ name, skip }) => [name, skip?.cause]))).toEqual({
      'acme/single': 'NoBackup',
      'acme/previous': 'MinorUpgrade',
      'acme/ancient': 'NoUpgradePath',
      'globex/bound': 'VersionPolicy',
    });
    expect(body.consequences[1].what).toBe(`2 of 6 clusters will be upgraded, 4 skipped (${FORESEEN})`);
    expect(executed.mock.calls.filter(([query]) => query instanceof PlanUpgrade)).toHaveLength(1);
  });

  test('the result also counts a cluster that is deleted meanwhile, and only the upgraded one is announced', async () => {
    const { id } = (await asOperator('POST', 'fleet/upgrades', REQUEST)).body;
    await api.sql.query(`UPDATE clusters SET delete_requested_at = now() WHERE name = 'second'`);
    const message = `1 of 6 clusters upgraded, 5 skipped (deleted: 1, ${FORESEEN})`;
    expect(await runToEnd(id)).toMatchObject({ state: 'Succeeded', message });
    expect(await rowsOf(`SELECT message FROM events WHERE reason = 'FleetUpgradeSucceeded'`)).toEqual([
      { message: expect.stringContaining(message) },
    ]);
    const skipped = (name: string, why: string): object => ({
      name,
      reason: 'UpgradeSkipped',
      count: 1,
      message: expect.stringContaining(why),
    });
    expect(
      await rowsOf(`SELECT c.name, e.reason, e.count, e.message FROM events e JOIN clusters c ON c.id = e.cluster_id
                    WHERE e.reason IN ('UpgradePlanned', 'UpgradeSkipped') ORDER BY c.name`),
    ).toMatchObject([
      skipped('ancient', 'more than one minor version behind'),
      skipped('bound', 'version policy'),
      { name: 'first', reason: 'UpgradePlanned' },
      skipped('previous', 'would be a minor upgrade'),
      skipped('single', 'no verified backup'),
    ]);
  });
});
