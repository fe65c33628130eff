/** Who may export a cluster, what the export holds, and what it records. */
import { createHash, randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import type { AccessRole } from '../../src/domain/access/roles';
import { DirectoryBackupStore } from '../../src/infrastructure/backup/directory-backup-store';
import { deleteClusterRows } from '../../src/database/statements/write-cluster-state';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { NotificationRepository } from '../../src/modules/notifications/notification.repository';
import { queueNotifications } from '../../src/modules/notifications/queue-notifications';
import { Config } from '../../src/platform/config/config';
import { newId } from '../../src/platform/ids';
import { BackupArchive } from '../../src/reconcile/backup/backup-archive';
import { BackupKeys } from '../../src/reconcile/backup/backup-keys';
import { SecretRepository } from '../../src/reconcile/ports/secret.repository';
import { word } from '../support/a-running-control-plane';
import { createTestApi, HIDDEN_PROVIDER, managedTemplate, type Answered, type TestApi } from '../support/api';
import { aClusterRow } from '../support/cluster-rows';
import { newSecrets, temporaryDirectory } from '../support/simulated-cloud';

const { dir, remove } = temporaryDirectory();
const bundle = newSecrets();
const content = randomBytes(4096);
const snapshot = Buffer.concat([content, createHash('sha256').update(content).digest()]);
const PATCH = 'patches: [{ name: dns, inline: { cluster: { network: { dnsDomain: shop.test } } } }]\n---';
let api: TestApi;
let staff: string;
let admin: string;
let shop: Stored;

interface Stored {
  readonly clusterId: string;
  readonly id: string;
}

const post = (path: string, token: string, body: object = {}): Promise<Answered> =>
  api.send('POST', `tenants/acme${path}`, { token, body });
const column = async (text: string): Promise<unknown[]> =>
  (await api.sql.query<Record<string, unknown>>(text)).rows.flatMap((row) => Object.values(row));
const outcomeOf = ({ status, body }: Answered): unknown => (status < 300 ? status : body.code);
const exported = ({ id }: Stored = shop, token = admin): Promise<Answered> =>
  post(`/backups/${id}:export`, token);
const both = async (token = admin): Promise<unknown[]> =>
  [await post('/clusters/shop:prepare-export', token), await exported(shop, token)].map(outcomeOf);
const setPolicy = (exportPolicy: string, token = staff): Promise<Answered> =>
  post(':set-export-policy', token, { exportPolicy });
const linkOf = ({ body }: Answered): string => new URL(body.snapshot.url as string).pathname;

/** Creates a cluster with one backup. */
async function backedUp(name: string): Promise<Stored> {
  await post('/templates:sync', admin, { template: managedTemplate(name).replace('---', PATCH) });
  const [clusterId] = (await column(
    `UPDATE clusters SET bootstrapped_at = now() WHERE name = '${name}' RETURNING id`,
  )) as [string];
  await post(`/clusters/${name}:back-up`, admin);
  const stored = { clusterId, id: newId() };
  const key = await new BackupKeys(api.app.get(SecretRepository, { strict: false })).ensure(
    clusterId,
    await bundle,
  );
  const archive = new BackupArchive(new DirectoryBackupStore(dir));
  const { sha256 } = await archive.write(
    stored,
    key,
    Readable.from([snapshot]),
    new AbortController().signal,
  );
  await api.sql.query(
    `INSERT INTO etcd_backups (id, tenant_id, cluster_id, cluster_name, taken_at, reason, snapshot_bytes, stored_bytes, sha256, talos_version, kubernetes_version, verified_at)
     VALUES ($1, $2, $3, $4, '2026-12-17T08:00:00Z', 'schedule', $5, 1, $6, '1.8.2', '1.31.1', now())`,
    [stored.id, api.tenantIds.acme, clusterId, name, snapshot.length, sha256],
  );
  return stored;
}

const deleteCluster = ({ clusterId: id }: Stored): Promise<void> =>
  api.app
    .get(SystemPrisma)
    .$transaction((tx) =>
      deleteClusterRows(tx, aClusterRow({ id, tenantId: api.tenantIds.acme }), `cluster:${id}`),
    );

async function notifications(): Promise<unknown[]> {
  await api.publish();
  await queueNotifications(new NotificationRepository(api.app.get(SystemPrisma)));
  return column('DELETE FROM webhook_deliveries RETURNING notification');
}

beforeAll(async () => {
  api = await createTestApi({ BACKUP_DIR: dir });
  staff = await api.token('platform', 'platform-admin');
  admin = await api.token('acme', 'admin');
  await post('/webhooks', admin, { name: 'pager', url: 'https://ops.example.com/quorate' });
  const other = {
    token: await api.token('globex', 'admin'),
    body: { name: 'pager', url: 'https://globex.example.com/' },
  };
  await api.send('POST', 'tenants/globex/webhooks', other);
  shop = await backedUp('shop');
});
beforeEach(async () => {
  await api.sql.query(`UPDATE tenants SET suspension = NULL, export_policy = 'allow'`);
  await notifications();
});
afterEach(() => jest.restoreAllMocks());
afterAll(async () => {
  await api.close();
  remove();
});

test('an export has the snapshot, its key and the template, is audited, and notifies only its own tenant', async () => {
  const before = await column(`SELECT to_jsonb(c) FROM clusters c WHERE name = 'shop'`);
  const made = await exported();
  const { secretboxEncryptionSecret, certs } = await bundle;
  expect(made.body.files).toMatchObject({
    'README.md': expect.stringContaining('--recover-from shop-20261217T080000Z.db'),
    'talos/secrets-key.yaml': expect.stringContaining(secretboxEncryptionSecret),
    'talos/002-dns.yaml': expect.stringContaining('shop.test'),
    'template/cluster.yaml': expect.stringContaining('name: shop'),
  });
  expect(made.body.warnings).toEqual([
    expect.stringMatching(/bootstrap token.*service-account tokens.*addresses/),
  ]);
  expect(made.text).not.toContain(certs.k8sServiceAccountKey.split('\n')[1]);
  expect(made.text).not.toContain(HIDDEN_PROVIDER);
  expect((await api.app.inject({ url: linkOf(made) })).rawPayload.equals(snapshot)).toBe(true);
  expect(await column(`SELECT to_jsonb(c) FROM clusters c WHERE name = 'shop'`)).toEqual(before);
  expect(
    await column(`SELECT action FROM audit_events WHERE action ~ 'export|download' ORDER BY seq`),
  ).toEqual(['cluster.export', 'backup.download']);
  expect(await notifications()).toMatchObject([
    { type: 'cluster.exported', data: { tenant: 'acme', cluster: 'shop' } },
  ]);
});

test('a repeated export notifies again, and its key is not stored for an idempotent retry', async () => {
  const send = (key: string): Promise<Answered> =>
    api.send('POST', `tenants/acme/backups/${shop.id}:export`, {
      token: admin,
      body: {},
      headers: { 'idempotency-key': key },
    });
  expect([await send('a'), await send('b')].map(outcomeOf)).toEqual([201, 201]);
  expect(await notifications()).toHaveLength(2);
  const stored = await column(
    'SELECT k::text FROM idempotency_keys k UNION ALL SELECT a::text FROM audit_events a UNION ALL SELECT e::text FROM events e',
  );
  expect(stored.join()).not.toContain((await bundle).secretboxEncryptionSecret);
});

test.each([
  [false, null, false, 'EXPORT_DISABLED'],
  [false, 'allow', false, undefined],
  [true, null, false, undefined],
  [true, 'default', false, undefined],
  [true, 'deny', false, 'EXPORT_DISABLED'],
  [true, 'default', true, 'TENANT_SUSPENDED'],
  [true, 'allow', true, 'TENANT_SUSPENDED'],
  [false, 'allow-suspended', true, undefined],
])(
  'CLUSTER_EXPORT=%s, policy %s, suspended %s: the refusal is %s',
  async (setting, policy, isSuspended, code) => {
    if (setting) {
      const config = api.app.get(Config);
      jest.replaceProperty(config, 'values', { ...config.values, CLUSTER_EXPORT: true });
    }
    const suspension = isSuspended ? JSON.stringify(word) : null;
    await api.sql.query(`UPDATE tenants SET export_policy = $1, suspension = $2 WHERE name = 'acme'`, [
      policy,
      suspension,
    ]);
    expect(await both()).toEqual([code ?? 202, code ?? 201]);
    expect(await notifications()).toHaveLength(code === undefined ? 1 : 0);
  },
);

test("only a platform admin sets a tenant's policy, which both audit logs record", async () => {
  const support = await api.token('platform', 'platform-support');
  const refused = [
    await setPolicy('deny', admin),
    await setPolicy('deny', support),
    await setPolicy('never'),
  ];
  expect(refused.map(outcomeOf)).toEqual(['FORBIDDEN', 'FORBIDDEN', 'REQUEST_INVALID']);
  const link = linkOf(await exported());
  expect((await setPolicy('deny')).body.exportPolicy).toBe('deny');
  await setPolicy('deny');
  expect(
    await column(
      `SELECT detail ->> 'exportPolicy' FROM audit_events WHERE action = 'tenant.configure' AND outcome = 'allowed'`,
    ),
  ).toEqual(['deny', 'deny']);
  expect(await column(`SELECT export_policy FROM tenants WHERE name = 'globex'`)).toEqual(['allow']);
  // An earlier link ends with the consent.
  expect(outcomeOf(await api.send('GET', link))).toBe('EXPORT_DISABLED');
});

test.each<['platform' | 'acme' | 'globex', AccessRole, string]>([
  ['acme', 'operator', 'FORBIDDEN'],
  ['acme', 'viewer', 'FORBIDDEN'],
  ['platform', 'platform-admin', 'FORBIDDEN'],
  ['globex', 'admin', 'TENANT_NOT_FOUND'],
])('in %s, the role %s cannot export: %s', async (tenant, role, code) => {
  expect(await both(await api.token(tenant, role))).toEqual([code, code]);
});

test("another tenant that may export does not find this tenant's backup", async () => {
  const token = await api.token('globex', 'admin');
  const answer = await api.send('POST', `tenants/globex/backups/${shop.id}:export`, { token, body: {} });
  expect(outcomeOf(answer)).toBe('BACKUP_NOT_FOUND');
});

test('a token for the cluster and an elevated support session cannot export', async () => {
  const scoped = await post('/tokens', admin, { name: 'deploy', role: 'operator', clusters: ['shop'] });
  const terms = { reason: 'etcd of shop answers slowly', clusters: ['shop'] };
  const { body: session } = await post('/support-sessions', staff, terms);
  expect((await post(`/support-sessions/${String(session.id)}:elevate`, staff, terms)).status).toBe(200);
  for (const token of [scoped.body.token, session.token] as string[]) {
    expect(await both(token)).toEqual(['FORBIDDEN', 'FORBIDDEN']);
  }
});

test('a paused cluster is exported during a freeze, but its backup still cannot be downloaded alone', async () => {
  await post('/clusters/shop:pause', admin, { reason: 'moving' });
  await api.send('PUT', 'freeze', { token: staff, body: { reason: 'incident' } });
  expect(outcomeOf(await post('/clusters/shop:back-up', admin))).toBe('PLATFORM_FROZEN');
  expect(await both()).toEqual([202, 201]);
  expect(outcomeOf(await post(`/backups/${shop.id}:download`, admin))).toBe('MANAGED_RESOURCE');
  await api.send('DELETE', 'freeze', { token: staff });
});

test("a deleted cluster is exported with its last template, not with a later namesake's, and still notifies", async () => {
  const gone = await backedUp('gone');
  await deleteCluster(gone);
  await post('/templates:sync', admin, { template: managedTemplate('gone') });
  expect((await exported(gone)).body.files['template/cluster.yaml']).toContain('shop.test');
  expect(await notifications()).toMatchObject([{ type: 'cluster.exported', data: { cluster: 'gone' } }]);
  expect(outcomeOf(await post('/clusters/gone:prepare-export', admin))).toBe('CLUSTER_NOT_READY');
});

test('a cluster that an earlier release deleted is exported without a template, with a warning', async () => {
  const old = await backedUp('old');
  await deleteCluster(old);
  await api.sql.query('UPDATE backup_schedules SET deleted_cluster = NULL');
  const { files, warnings } = (await exported(old)).body as { files: object; warnings: string[] };
  expect(Object.keys(files).sort()).toEqual([
    'README.md',
    'talos/001-subnets.yaml',
    'talos/secrets-key.yaml',
  ]);
  expect(warnings[1]).toContain('was not kept');
});

test('a broken backup is refused, and notifies nobody', async () => {
  const broken = await backedUp('broken');
  await api.sql.query(`UPDATE etcd_backups SET broken = 'it was changed' WHERE id = $1`, [broken.id]);
  expect(outcomeOf(await exported(broken))).toBe('BACKUP_UNREADABLE');
  expect(await notifications()).toEqual([]);
});

describe('a new cluster from a backup', () => {
  const ownMachines = (name: string): string =>
    managedTemplate(name).replace(/managed:.*/s, `machines: [${newId()}]\n`);
  const from = (template: string, { clusterId, id }: Stored = shop): object => ({
    template: `${template}bootstrapSpec: { clusterUUID: ${clusterId}, snapshot: ${id} }\n`,
  });
  const auditOf = (cluster: string): Promise<unknown[]> =>
    column(
      `SELECT jsonb_build_object('action', action, 'detail', detail) FROM audit_events
       WHERE '${cluster}' IN (detail ->> 'restoredInto', substr(object, 9)) ORDER BY seq`,
    );
  /** The outcomes of a preview, a dry run and a sync. */
  const attempts = async (body: object, token: string): Promise<unknown[]> => [
    outcomeOf(await post('/templates:preview', token, body)),
    outcomeOf(await post('/templates:sync?dryRun=true', token, body)),
    outcomeOf(await post('/templates:sync', token, body)),
  ];

  test.each<[AccessRole, string, string]>([
    ['operator', 'allow', 'FORBIDDEN'],
    ['admin', 'deny', 'EXPORT_DISABLED'],
    ['admin', 'default', 'EXPORT_DISABLED'],
  ])(
    "on the tenant's machines is refused to the role %s under the policy %s: %s",
    async (role, policy, code) => {
      await setPolicy(policy);
      const token = await api.token('acme', role);
      expect(await attempts(from(ownMachines('refused')), token)).toEqual([code, code, code]);
      expect(await column(`SELECT id FROM clusters WHERE name = 'refused'`)).toEqual([]);
      expect(await notifications()).toEqual([]);
    },
  );

  test("on the tenant's machines is audited and notified once as an export of its source", async () => {
    const body = from(ownMachines('copy'));
    const validated = await post('/templates:validate', await api.token('acme', 'viewer'), body);
    expect(validated.body.warnings).toContainEqual(expect.objectContaining({ code: 'RESTORE_IS_EXPORT' }));
    expect(await attempts(body, admin)).toEqual([200, 200, 202]);
    // The copy's template stays usable for every role that can sync.
    await setPolicy('deny');
    expect(await attempts(body, await api.token('acme', 'operator'))).toEqual([200, 200, 202]);
    expect(await auditOf('copy')).toMatchObject([
      { action: 'cluster.create', detail: { backup: shop.id, source: 'shop', sourceId: shop.clusterId } },
      { action: 'cluster.export', detail: { backup: shop.id, restoredInto: 'copy' } },
    ]);
    expect(await notifications()).toMatchObject([{ type: 'cluster.exported', data: { cluster: 'shop' } }]);
  });

  test.each([
    ['managed', true, managedTemplate],
    ['self-hosted', false, ownMachines],
  ])('is no export if both are %s, and its audit entry names the source', async (name, managed, template) => {
    const source = await backedUp(`${name}-source`);
    await api.sql.query('UPDATE etcd_backups SET managed = $2 WHERE id = $1', [source.id, managed]);
    await setPolicy('deny');
    const operator = await api.token('acme', 'operator');
    expect(await attempts(from(template(name), source), operator)).toEqual([200, 200, 202]);
    expect(await auditOf(name)).toMatchObject([
      { action: 'cluster.create', detail: { backup: source.id, source: `${name}-source` } },
    ]);
    expect(await notifications()).toEqual([]);
  });
});
