/** Tests backup downloads: who may download, how often a link works, and that damaged backups are never served. */
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { SecretsBundle } from '../../src/domain/machine-config/secrets/secrets-bundle';
import { ArchivedBackupContents } from '../../src/infrastructure/backup/archived-backup-contents';
import { DirectoryBackupStore } from '../../src/infrastructure/backup/directory-backup-store';
import { newId } from '../../src/platform/ids';
import { BackupArchive } from '../../src/reconcile/backup/backup-archive';
import { BackupKeys } from '../../src/reconcile/backup/backup-keys';
import { SecretRepository } from '../../src/reconcile/ports/secret.repository';
import { createTestApi, type Answered, type TestApi } from '../support/api';
import { followRecipe } from '../support/follow-recipe';
import { recipe } from '../support/leak-recipes';

const BUNDLE = {
  certs: { k8sServiceAccountKey: 'key' },
  secretboxEncryptionSecret: 'box',
} as unknown as SecretsBundle;
const dir = mkdtempSync(path.join(tmpdir(), 'backup-download-'));

let api: TestApi;
let admin: string;
let port: number;
beforeAll(async () => {
  api = await createTestApi({ BACKUP_DIR: dir });
  admin = await api.token('acme', 'admin');
  await api.app.listen(0, '127.0.0.1');
  ({ port } = api.app.getHttpServer().address() as AddressInfo);
});
afterEach(() => jest.restoreAllMocks());
afterAll(async () => {
  await api.close();
  rmSync(dir, { recursive: true, force: true });
});

interface Stored {
  readonly id: string;
  readonly file: string;
  readonly snapshot: Buffer;
}

/** Stores and lists a backup, as the backup worker does. */
async function stored({ managed = false, blocks = 8 } = {}): Promise<Stored> {
  const content = randomBytes(512 * blocks);
  const snapshot = Buffer.concat([content, createHash('sha256').update(content).digest()]);
  const clusterId = newId();
  const id = newId();
  const key = await new BackupKeys(api.app.get(SecretRepository, { strict: false })).ensure(
    clusterId,
    BUNDLE,
  );
  const archive = new BackupArchive(new DirectoryBackupStore(dir));
  const source = (async function* () {
    yield snapshot;
  })();
  const { snapshotBytes, storedBytes, sha256 } = await archive.write(
    { clusterId, id },
    key,
    source,
    new AbortController().signal,
  );
  await api.sql.query(
    `INSERT INTO etcd_backups (id, tenant_id, cluster_id, cluster_name, managed, taken_at, reason, snapshot_bytes, stored_bytes, sha256, talos_version, kubernetes_version, verified_at)
     VALUES ($1, $2, $3, 'shop', $4, '2026-12-17T08:00:00Z', 'schedule', $5, $6, $7, '1.13.9', '1.35.2', now())`,
    [id, api.tenantIds.acme, clusterId, managed, snapshotBytes, storedBytes, sha256],
  );
  return { id, snapshot, file: path.join(dir, clusterId, id) };
}

const ask = (id: string, token = admin, tenant = 'acme'): Promise<Answered> =>
  api.send('POST', `tenants/${tenant}/backups/${id}:download`, { token, body: {} });
const linkTo = async ({ id }: Stored, token = admin): Promise<string> =>
  new URL((await ask(id, token)).body.url as string).pathname;
const followed = async (link: string): Promise<unknown> => {
  const { status, body } = await api.send('GET', link);
  return status === 200 ? 'sent' : body.code;
};

test('a link sends the raw snapshot once, and both steps are audited', async () => {
  const backup = await stored();
  const { status, body } = await ask(backup.id);
  const sha256 = createHash('sha256').update(backup.snapshot).digest('hex');
  expect([status, body]).toEqual([
    201,
    {
      url: expect.stringContaining('/api/v1/backup-downloads/qd_'),
      expiresAt: expect.any(String),
      fileName: 'shop-20261217T080000Z.db',
      bytes: backup.snapshot.length,
      sha256,
    },
  ]);
  const link = new URL(body.url as string).pathname;
  const sent = await api.app.inject({ method: 'GET', url: link });
  expect(sent.headers).toMatchObject({
    'content-type': 'application/octet-stream',
    'content-length': String(backup.snapshot.length),
    'content-disposition': 'attachment; filename="shop-20261217T080000Z.db"',
    'cache-control': 'no-store',
  });
  expect(sent.rawPayload.equals(backup.snapshot)).toBe(true);
  expect(await followed(link)).toBe('BACKUP_DOWNLOAD_OVER');

  const { rows } = await api.sql.query(
    'SELECT action, actor FROM audit_events WHERE object = $1 ORDER BY seq',
    [`backup/${backup.id}`],
  );
  const actor = expect.stringMatching(/^token:admin-/);
  expect(rows).toEqual([
    { action: 'backup-download.create', actor },
    { action: 'backup.download', actor },
  ]);
  const kept = await api.sql.query('SELECT * FROM backup_downloads');
  expect(kept.rows).toEqual([]);
});

test('only one of two concurrent downloads of a link succeeds', async () => {
  const link = await linkTo(await stored());
  expect((await Promise.all([followed(link), followed(link)])).sort()).toEqual([
    'BACKUP_DOWNLOAD_OVER',
    'sent',
  ]);
});

test('a link ends with the secret that asked for it', async () => {
  const created = await api.send('POST', 'tenants/acme/tokens', {
    token: admin,
    body: { name: 'rotated', role: 'admin' },
  });
  const link = await linkTo(await stored(), created.body.token);
  await api.send('POST', 'tenants/acme/tokens/rotated:rotate', { token: admin, body: {} });
  expect(await followed(link)).toBe('BACKUP_DOWNLOAD_OVER');
});

test('a HEAD request does not use up a link', async () => {
  const link = await linkTo(await stored());
  await api.app.inject({ method: 'HEAD', url: link });
  expect(await followed(link)).toBe('sent');
});

test.each([
  { who: 'an operator', role: 'operator', tenant: 'acme', code: 'FORBIDDEN' },
  { who: 'a viewer', role: 'viewer', tenant: 'acme', code: 'FORBIDDEN' },
  { who: 'another tenant, in its own name,', role: 'admin', tenant: 'globex', code: 'BACKUP_NOT_FOUND' },
] as const)('$who gets no link', async ({ role, tenant, code }) => {
  const { id } = await stored();
  expect((await ask(id, await api.token(tenant, role), tenant)).body.code).toBe(code);
});

test('managed backups cannot be downloaded, even by operators', async () => {
  const { id } = await stored({ managed: true });
  expect([(await ask(id)).status, (await ask(id)).body.code]).toEqual([403, 'MANAGED_RESOURCE']);
  const staff = await api.token('platform', 'platform-admin');
  expect((await ask(id, staff)).body.code).toBe('FORBIDDEN');
});

test.each([
  ['it expires', `UPDATE backup_downloads SET expires_at = now()`],
  ['its backup is retired', `UPDATE etcd_backups SET retired_at = now()`],
])('a link stops working when %s', async (_, end) => {
  const link = await linkTo(await stored());
  await api.sql.query(end);
  expect(await followed(link)).toBe('BACKUP_DOWNLOAD_OVER');
});

test('a link stops working when the token that created it is revoked', async () => {
  const body = { name: 'linker', role: 'admin' };
  const { token } = (await api.send('POST', 'tenants/acme/tokens', { token: admin, body })).body;
  const backup = await stored();
  expect(await followed(await linkTo(backup, token))).toBe('sent');
  const link = await linkTo(backup, token);
  await followRecipe(api, recipe('Download link', { NAME: 'linker' }));
  expect(await followed(link)).toBe('BACKUP_DOWNLOAD_OVER');
});

test('a damaged backup is refused, or its download is aborted before the end', async () => {
  const damage = ({ file }: Stored): void => {
    const bytes = readFileSync(file);
    bytes.writeUInt8(bytes.readUInt8(bytes.length - 1) ^ 1, bytes.length - 1);
    writeFileSync(file, bytes);
  };
  const small = await stored();
  const large = await stored({ blocks: 8192 });
  [small, large].forEach(damage);
  expect(await followed(await linkTo(small))).toBe('BACKUP_UNREADABLE');

  const response = await fetch(`http://127.0.0.1:${port}${await linkTo(large)}`);
  expect(response.status).toBe(200);
  await expect(response.arrayBuffer()).rejects.toThrow('terminated');
});

test.each([
  { when: 'before the first byte', isEarly: true, isPipelined: false },
  { when: 'without reading the rest', isEarly: false, isPipelined: false },
  { when: 'while its request waits behind a watch', isEarly: true, isPipelined: true },
])('the stored backup is closed if the client disconnects $when', async ({ isEarly, isPipelined }) => {
  const link = await linkTo(await stored({ blocks: 16_384 }));
  const client = connect(port, '127.0.0.1');
  const arrived = once(api.app.getHttpServer(), 'request') as Promise<[unknown, ServerResponse]>;
  const store = new DirectoryBackupStore(dir);
  const get = store.get.bind(store);
  const isClosed = new Promise((resolve) =>
    jest.spyOn(DirectoryBackupStore.prototype, 'get').mockImplementation(async function* (name) {
      if (isEarly) {
        const [, response] = await arrived;
        client.destroy();
        await new Promise((closed) => response.once('close', closed));
      } else {
        client.once('data', () => client.destroy());
      }
      try {
        yield* get(name);
      } finally {
        resolve(true);
      }
    }),
  );
  const paths = isPipelined ? ['/api/v1/tenants/acme/watch', link] : [link];
  client.write(
    paths.map((at) => `GET ${at} HTTP/1.1\r\nhost: a\r\nauthorization: Bearer ${admin}\r\n\r\n`).join(''),
  );
  expect(await isClosed).toBe(true);
});

test('no link is issued for a broken or unreachable backup', async () => {
  const { id } = await stored();
  const reach = jest.spyOn(ArchivedBackupContents.prototype, 'isReachable', 'get').mockReturnValue(false);
  expect((await ask(id)).body.code).toBe('BACKUP_UNREADABLE');
  reach.mockRestore();
  await api.sql.query(`UPDATE etcd_backups SET broken = 'it was changed' WHERE id = $1`, [id]);
  expect((await ask(id)).body.detail).toBe(`backup ${id}: it was changed`);
});
