import { randomBytes } from 'node:crypto';
import { Client } from 'pg';
import { RsaKeyPool } from '../../src/infrastructure/pki/rsa-key-pool';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { WrappingKey } from '../../src/infrastructure/secrets/envelope';
import { PrismaSecretKeyUse } from '../../src/infrastructure/prisma/secrets/prisma-secret-key-use';
import { PrismaSecretRepository } from '../../src/infrastructure/prisma/secrets/prisma-secret.repository';
import { StoredClusterSecrets } from '../../src/infrastructure/secrets/stored-cluster-secrets';
import { newId } from '../../src/platform/ids';
import { createTestDatabase, type TestDatabase } from '../support/database';

describe('secrets in the database', () => {
  const key = new WrappingKey(randomBytes(32));
  const serviceAccountKeys = new RsaKeyPool({ size: 0, modulusLength: 1024 });
  let database: TestDatabase;
  let admin: Client;
  let prisma: SystemPrisma;

  const storeWith = (k: WrappingKey = key) => new PrismaSecretRepository(prisma, k);
  /** Creates an instance that shares nothing but the database, as another process would. */
  const secrets = () =>
    new StoredClusterSecrets({ store: storeWith(), serviceAccountKeys, now: () => new Date() });

  beforeAll(async () => {
    database = await createTestDatabase();
    admin = new Client(database.adminUrl);
    await admin.connect();
    prisma = new SystemPrisma({ url: database.systemUrl, poolSize: 4 });
  });

  afterAll(async () => {
    serviceAccountKeys.close();
    await prisma.$disconnect();
    await admin.end();
    await database.drop();
  });

  it('fails as unavailable while there is no platform tenant', async () => {
    await admin.query(`DELETE FROM tenants WHERE kind = 'platform'`);
    await expect(storeWith().get('x')).rejects.toMatchObject({
      kind: 'unavailable',
      code: 'PLATFORM_TENANT_MISSING',
    });
    await admin.query(
      `INSERT INTO tenants (id, name, display_name, kind) VALUES ($1, 'platform', 'Platform', 'platform')`,
      [newId()],
    );
  });

  it('stores, reads and deletes a value, and keeps only one of two concurrent puts', async () => {
    const store = storeWith();
    expect(await store.get('ca')).toBeUndefined();
    const [one, two] = await Promise.all(['one', 'two'].map((v) => store.putIfAbsent('ca', Buffer.from(v))));
    expect(one).toEqual(two);
    expect(await store.get('ca')).toEqual(one);
    await store.delete('ca');
    await store.delete('ca');
    expect([await store.get('ca'), await store.revisionOf('ca')]).toEqual([undefined, undefined]);
  });

  it('rotates to a new wrapping key while reads continue, then needs only the new key', async () => {
    const before = new WrappingKey(randomBytes(32));
    const after = new WrappingKey(randomBytes(32));
    await admin.query('DELETE FROM secrets');
    for (const name of ['one', 'two']) {
      await storeWith(before).putIfAbsent(name, Buffer.from(`of ${name}`));
    }
    const during = new PrismaSecretRepository(prisma, after, before);
    await during.putIfAbsent('three', Buffer.from('of three'));
    const notYet = new PrismaSecretRepository(prisma, before, after);
    expect([await during.get('one'), await notYet.get('three')].map(String)).toEqual(['of one', 'of three']);
    const use = new PrismaSecretKeyUse(prisma, after.id);
    const began = new Date();
    await admin.query(`UPDATE secrets SET sealed_at = '2026-01-01' WHERE key_id = $1`, [before.id]);
    expect(await use.count()).toMatchObject({ secrets: 3, behind: 2 });
    expect([await during.rotate(), await during.rotate()]).toEqual([2, 0]);
    const { since, ...rotated } = await use.count();
    expect(rotated).toEqual({ keyId: after.id, secrets: 3, behind: 0 });
    expect(began.getTime() - (since?.getTime() ?? 0)).toBeLessThan(60_000);
    const names = ['one', 'two', 'three'];
    const values = await Promise.all(names.map((name) => storeWith(after).get(name)));
    expect(values.map(String)).toEqual(names.map((name) => `of ${name}`));
    await expect(storeWith(before).get('one')).rejects.toMatchObject({ code: 'SECRET_UNREADABLE' });
    await admin.query('DELETE FROM secrets');
  });

  it('stores no plaintext', async () => {
    await storeWith().putIfAbsent('plain', Buffer.from('attack at dawn'));
    const { rows } = await admin.query<{ envelope: Buffer; key_id: string }>(
      `SELECT envelope, key_id FROM secrets WHERE name = 'plain'`,
    );
    expect(rows[0]?.key_id).toBe(key.id);
    expect(rows[0]?.envelope.includes('attack')).toBe(false);
  });

  it('cannot decrypt with another key or from another row', async () => {
    const store = storeWith();
    await store.putIfAbsent('a', Buffer.from('A'));
    await store.putIfAbsent('b', Buffer.from('B'));
    await expect(storeWith(new WrappingKey(randomBytes(32))).get('a')).rejects.toMatchObject({
      code: 'SECRET_UNREADABLE',
    });
    await admin.query(
      `UPDATE secrets SET envelope = (SELECT envelope FROM secrets WHERE name = 'a') WHERE name = 'b'`,
    );
    await expect(store.get('b')).rejects.toMatchObject({ code: 'SECRET_UNREADABLE' });
  });

  it('creates one bundle per cluster under concurrent calls', async () => {
    const clusterId = newId();
    const processes = [secrets(), secrets(), secrets()];
    await expect(processes[0]?.load(clusterId)).rejects.toMatchObject({
      kind: 'not-found',
      code: 'CLUSTER_SECRETS_MISSING',
    });
    await Promise.all(
      processes.flatMap((p) => [p.ensure(clusterId, '1.13.9'), p.ensure(clusterId, '1.13.9')]),
    );
    const bundles = await Promise.all(processes.map((p) => p.load(clusterId)));
    expect(new Set(bundles.map((b) => JSON.stringify(b))).size).toBe(1);
    expect(await secrets().has(clusterId)).toBe(true);
  });

  it('destroys a bundle idempotently', async () => {
    const clusterId = newId();
    const own = secrets();
    await own.ensure(clusterId, '1.13.9');
    await own.load(clusterId);
    await own.destroy(clusterId);
    await own.destroy(clusterId);
    await expect(own.load(clusterId)).rejects.toMatchObject({ code: 'CLUSTER_SECRETS_MISSING' });
    expect(await own.has(clusterId)).toBe(false);
  });
});
