/** A change that destroys, reverts, opens the API or starts a minor upgrade needs consent. The machines are only rows. */
import { ClusterVolumes } from '../../src/modules/clusters/ports/cluster-volumes';
import type { RouteDeclaration } from '../../src/platform/http/route';
import { RouteRegistry } from '../../src/platform/http/route-registry';
import { createTestApi, type Answered, type TestApi } from '../support/api';
import type { OwnedClaim } from '../../src/domain/storage/owned-claims';

let api: TestApi;
let token: string;
let count = 0;
let name: string;
let dataDisks: string[];
let claims: OwnedClaim[] | undefined;

const template = ({ cluster = '', pools = '', kubernetes = '1.35.0' } = {}): string => `kind: Cluster
name: ${name}
kubernetes: {version: v${kubernetes}}
talos: {version: v1.13.9}
${cluster}
---
kind: ControlPlane
managed: {enabled: true, size: m}
${pools}`;
const pool = (size: number): string =>
  `---\nkind: Workers\nname: db\nmachineClass: {name: small, size: ${size}}\n`;

const post = (path: string, body: object, writer?: string): Promise<Answered> =>
  api.send('POST', `tenants/acme/${path}`, {
    token,
    body,
    headers: writer ? { 'x-quorate-writer': writer } : {},
  });
const sync = (text: string, query = '', writer?: string): Promise<Answered> =>
  post(`templates:sync${query}`, { template: text }, writer);
const preview = async (text: string): Promise<{ token: string; effects: { kind: string }[] }> =>
  (await post('templates:preview', { template: text })).body;
const cluster = async (): Promise<{ generation: number; pools: unknown[] }> =>
  (await api.send('GET', `tenants/acme/clusters/${name}`, { token })).body;
const refusal = ({ status, body }: Answered): unknown[] => [
  status,
  body.code,
  ...new Set(body.errors?.map(({ code }: { code: string }) => code)),
];

async function addWorker(worker: string): Promise<void> {
  await api.sql.query(
    `INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready)
     SELECT gen_random_uuid(), tenant_id, id, 'db', $2, 'worker', false, 'Running', true FROM clusters WHERE name = $1`,
    [name, worker],
  );
}

beforeAll(async () => {
  api = await createTestApi();
  token = await api.token('acme', 'admin');
  const operator = await api.token('platform', 'platform-admin');
  await api.send('POST', 'tenants/platform/providers', { token: operator, body: { name: 'fleet' } });
  const shape = { cpus: 2, memoryBytes: 2 ** 32, diskBytes: 2 ** 35 };
  const body = { name: 'small', provider: 'fleet', ...shape, defaultQuota: 100, acceptSharedNetwork: true };
  await api.send('POST', 'offered-classes', { token: operator, body });
  await api.send('PATCH', 'tenants/acme/quota', { token: operator, body: { clusters: 100, machines: 100 } });
  api.app.get(ClusterVolumes).read = (_cluster, hostnames) =>
    Promise.resolve(
      hostnames.map((hostname) => ({ hostname, hasDataDisk: dataDisks.includes(hostname), volumes: [] })),
    );
  api.app.get(ClusterVolumes).listOwnedClaims = () => Promise.resolve(claims);
});
afterAll(() => api.close());

beforeEach(() => {
  name = `c${++count}`;
  dataDisks = [];
});

describe('an unchanged file, after a colleague has added a pool and closed the API', () => {
  beforeEach(async () => {
    await sync(template(), '', 'file');
    await sync(template({ cluster: 'features: {authorizedNetworks: [192.0.2.0/24]}' }), '', 'command');
    await post(`clusters/${name}:add-pool`, { name: 'db', machineClass: 'small', size: 1 });
    await addWorker('db-1');
    dataDisks = ['db-1'];
  });

  test.each(['file', undefined])(
    'is refused for the writer %s, with every effect and the remedy',
    async (writer) => {
      const before = await cluster();
      const { status, body } = await sync(template(), '', writer);
      expect([status, body.code]).toEqual([409, 'CONSENT_REQUIRED']);
      expect(body.errors.map(({ reason }: { reason: string }) => reason)).toEqual([
        'Destroys: 1 machine of pool db wiped and released: db-1',
        'Destroys: The data disks of db-1 are deleted with their machines',
        expect.stringMatching(
          /^Reverts: what token:\S+ changed with a command: .*authorizedNetworks.*Workers\[db\]$/,
        ),
        'Opens: the Kubernetes API to every address',
      ]);
      expect(body.help).toContain('accept=destroy,revert,open');
      expect(await cluster()).toEqual(before);
    },
  );

  test('is refused with the token of its preview alone', async () => {
    const shown = await preview(template());
    expect((await sync(template(), `?previewToken=${shown.token}`)).body.code).toBe('CONSENT_REQUIRED');
  });

  test('is refused for the kinds that the request leaves out', async () => {
    expect(refusal(await sync(template(), '?accept=destroy,minor'))).toEqual([
      409,
      'CONSENT_REQUIRED',
      'REVERTS_CHANGE',
      'API_OPENED',
    ]);
  });

  test('is refused with noRevert, whatever it accepts', async () => {
    const answer = await sync(template(), '?accept=destroy,revert,open&noRevert=true');
    expect(answer.body.code).toBe('CHANGE_WOULD_REVERT');
  });

  test('is applied with consent to each kind, which the audit log records, and then needs none', async () => {
    const shown = await preview(template());
    const answer = await sync(template(), `?accept=destroy,revert,open&previewToken=${shown.token}`);
    expect([answer.status, (await cluster()).pools]).toEqual([202, []]);
    const { body } = await api.send('GET', 'tenants/acme/audit?pageSize=500', { token });
    expect(JSON.stringify(body.items)).toContain('"accepted":["destroy","revert","open"]');
    expect((await sync(template())).body).toMatchObject({ unchanged: true });
  });
});

test('a label, a worker and a patch release need no consent', async () => {
  await sync(template({ pools: pool(1) }));
  const answer = await sync(template({ cluster: 'labels: {a: b}', pools: pool(2), kubernetes: '1.35.1' }));
  expect([answer.status, answer.body.unchanged]).toEqual([202, false]);
});

test('consent with a token does not cover data that appeared after the preview', async () => {
  await sync(template({ pools: pool(1) }));
  await addWorker('db-1');
  const shown = await preview(template());
  dataDisks = ['db-1'];
  const answer = await sync(template(), `?accept=destroy&previewToken=${shown.token}`);
  expect([answer.body.code, (await cluster()).pools.length]).toEqual(['PREVIEW_STALE', 1]);
});

test('the removal of a manifest with a namespace needs consent', async () => {
  const inline = '[{apiVersion: v1, kind: Namespace, metadata: {name: orders}}]';
  const manifests = `manifests: [{name: base, mode: full, inline: ${inline}}]`;
  const withManifest = template().replace('{version: v1.35.0}', `{version: v1.35.0, ${manifests}}`);
  expect((await sync(withManifest)).status).toBe(202);
  expect((await sync(template())).body.errors).toMatchObject([
    { reason: 'Destroys: Namespace orders deleted, with everything in it' },
  ]);
});

test('scaling away a worker without data needs no consent', async () => {
  await sync(template({ pools: pool(1) }));
  await addWorker('db-1');
  expect((await post(`clusters/${name}:scale`, { machines: { db: 0 } })).status).toBe(202);
});

test('an unknown kind is refused with its place', async () => {
  const { status, body } = await sync(template(), '?accept=destroy,everything');
  expect([status, body.errors[0].path]).toEqual([422, expect.stringContaining('accept')]);
});

test('a bootstrapSpec is refused when it is added to a cluster that exists', async () => {
  await sync(template());
  const id = '01930b6e-7c00-7000-8000-000000000000';
  const answer = await sync(`${template()}bootstrapSpec: {clusterUUID: ${id}, snapshot: ${id}}\n`);
  expect(refusal(answer)).toEqual([409, 'CHANGE_REFUSED', 'BOOTSTRAP_IMMUTABLE']);
});

describe('the routes that change a cluster', () => {
  /** Each has a request that needs consent, for a cluster whose one worker has a data disk. */
  const ASKING: Record<string, [path: () => string, body: () => object, kind: string]> = {
    syncTemplate: [() => 'templates:sync', () => ({ template: template() }), 'destroy'],
    scaleCluster: [() => `clusters/${name}:scale`, () => ({ machines: { db: 0 } }), 'destroy'],
    removeWorkerPool: [() => `clusters/${name}:remove-pool`, () => ({ name: 'db' }), 'destroy'],
    startUpgrade: [() => `clusters/${name}/upgrade:start`, () => ({ kubernetesVersion: '1.36.3' }), 'minor'],
  };

  /** Why each other route needs no `accept`. A new route that changes a template must send `SyncTemplate`. */
  const OTHERS: Record<string, string> = {
    'passes the rule, but only adds': 'createCluster addWorkerPool',
    'names its only effect, and so is its own consent': `deleteCluster deleteTemplate terminateCluster restoreCluster
      forceEndMachine forceEndStandbyMachine remediateMachine rotateCa declareProviderLost setStandbyPool`,
    "is the platform's, with rules of its own": `startFleetUpgrade resumeFleetUpgrade drainProvider moveControlPlane
      startConversion overrideMaintenanceWindow startMaintenance releaseRemediationBreakers`,
    'holds or continues work that has its consent': `pauseCluster resumeCluster pauseUpgrade resumeUpgrade abortUpgrade
      retryUpgrade postponeMaintenance releaseMaintenance pauseFleetUpgrade abortFleetUpgrade freezePlatform unfreezePlatform keepMachine
      unkeepMachine lockMachine unlockMachine extendCluster protectCluster unprotectCluster withdrawProviderLoss cancelRestore`,
    'changes neither the template nor data': `rebootMachine powerCycleMachine restartKubelet defragmentEtcd backUpCluster
      prepareExport exportBackup createBackupDownload putBackupBucket deleteBackupBucket createKubeconfig createTalosconfig
      startClusterCheck advanceClusterCheck deleteClusterCheck closeFailureDomain reopenFailureDomain createOfferedClass
      deleteOfferedClass setOfferedClassQuota createMachineClass deleteMachineClass createMachineJoinToken
      revokeMachineJoinToken labelMachine removeMachine planUpgrade convertTemplate previewTemplate renderTemplate
      templateStatus validateTemplate`,
  };
  const NOT_ABOUT_CLUSTERS =
    'Identity Tenancy Support Notifications Monitoring Operations Providers Releases Options';

  const writes = (): RouteDeclaration[] =>
    api.app
      .get(RouteRegistry)
      .routes.filter(({ method, tag }) => method !== 'GET' && !NOT_ABOUT_CLUSTERS.split(' ').includes(tag));

  test('either ask for consent or have a reason not to', () => {
    const known = [...Object.keys(ASKING), ...Object.values(OTHERS).flatMap((ids) => ids.split(/\s+/))];
    expect(
      writes()
        .map(({ id }) => id)
        .sort(),
    ).toEqual(known.sort());
  });

  test.each(Object.entries(ASKING))(
    '%s is refused without consent, and passes with it',
    async (_id, [path, body, kind]) => {
      await sync(template({ pools: pool(1) }));
      await addWorker('db-1');
      dataDisks = ['db-1'];
      const before = await cluster();
      expect((await post(path(), body())).body.code).toBe('CONSENT_REQUIRED');
      expect(await cluster()).toEqual(before);
      expect((await post(`${path()}?accept=${kind}`, body())).status).toBe(202);
      expect((await cluster()).generation).toBe(before.generation + 1);
    },
  );
});

describe('a sync that deletes an object of a full manifest', () => {
  const database = { apiVersion: 'example.com/v1', kind: 'Database', name: 'orders', namespace: 'default' };
  const settings = { apiVersion: 'v1', kind: 'ConfigMap', name: 'settings', namespace: 'default' };
  const ownedBy = (owner: typeof database): OwnedClaim[] => [{ name: 'default/orders-1', owners: [owner] }];

  test.each<[string, typeof database, OwnedClaim[] | undefined, string[]]>([
    [
      'the owner of a claim',
      database,
      ownedBy({ ...database, apiVersion: 'example.com/v1beta1' }),
      ['Destroys: Database default/orders deleted, with 1 claim and possibly the data: default/orders-1'],
    ],
    ['a custom resource without a claim', database, ownedBy({ ...database, namespace: 'other' }), []],
    [
      'a custom resource whose claims are unknown',
      database,
      undefined,
      [expect.stringMatching(/^Destroys: .* with Database default\/orders: the Kubernetes API did not list/)],
    ],
    ['a ConfigMap whose claims are unknown', settings, undefined, []],
  ])('needs the matching consent for %s', async (_, { apiVersion, kind, ...metadata }, listed, reasons) => {
    const manifests = JSON.stringify([
      { name: 'apps', mode: 'full', inline: [{ apiVersion, kind, metadata }] },
    ]);
    expect((await sync(template({ kubernetes: `1.35.0, manifests: ${manifests}` }))).status).toBe(202);
    claims = listed;
    const shown = await preview(template());
    const { body } = await sync(template());
    expect((body.errors ?? []).map(({ reason }: { reason: string }) => reason)).toEqual(reasons);
    expect(shown.effects).toHaveLength(reasons.length);
  });
});
