/** Tests backups in a tenant's own bucket: which go there, for how long, and that a hung bucket delays no other tenant. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { createServer as createWebServer } from 'node:http';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import S3rver from 's3rver';
import { PlacedBackupStore } from '../../src/infrastructure/backup/placed-backup-store';
import { TenantBuckets } from '../../src/infrastructure/prisma/backups/tenant-buckets';
import { OpenNetworks } from '../../src/platform/network/open-networks';
import { BACKUP_WORKER_DEFAULTS, BackupWorker } from '../../src/reconcile/backup/backup-worker';
import type { BackupTask } from '../../src/reconcile/backup/backup-schedule.repository';
import { takeBackup } from '../../src/reconcile/backup/take-backup';
import { Transfer } from '../../src/reconcile/backup/transfer';
import type { EtcdSnapshots } from '../../src/reconcile/ports/etcd-snapshots';
import { createTestApi, type Answered, type TestApi } from '../support/api';
import { BackupFixture } from '../support/backup-fixture';
import { until } from '../support/simulated-cloud';

const HOUR = 3_600_000;
const dir = mkdtempSync(path.join(tmpdir(), 'tenant-bucket-'));
const server = new S3rver({
  port: 0,
  address: '127.0.0.1',
  silent: true,
  directory: dir,
  configureBuckets: [{ name: 'acme-etcd', configs: [] }],
});
/** A server that accepts connections and never answers. */
const held = new Set<Socket>();
let hangsUp = false;
const silent = createServer((socket) => {
  socket.on('error', () => undefined);
  held.add(socket);
  if (hangsUp) {
    socket.destroy();
  }
});
let place: { endpoint: string; region: string; bucket: string; accessKeyId: string };
let silence: string;
beforeAll(async () => {
  const { port } = await server.run();
  place = {
    endpoint: `http://127.0.0.1:${port}`,
    region: 'us-east-1',
    bucket: 'acme-etcd',
    accessKeyId: 'S3RVER',
  };
  await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve));
  silence = `http://127.0.0.1:${(silent.address() as AddressInfo).port}`;
});
afterAll(async () => {
  await server.close();
  silent.close();
  rmSync(dir, { recursive: true, force: true });
});

describe('in the API', () => {
  let api: TestApi;
  let token: string;
  beforeAll(async () => {
    api = await createTestApi({ TENANT_BUCKET_NETWORKS: '127.0.0.1/32,::1/128' });
    token = await api.token('acme', 'admin');
  });
  afterAll(() => api.close());

  const put = (more: object = {}): Promise<Answered> =>
    api.send('PUT', 'tenants/acme/backup-bucket', {
      token,
      body: { ...place, secretAccessKey: 'S3RVER', ...more },
    });
  const get = async (): Promise<unknown> =>
    (await api.send('GET', 'tenants/acme/backup-bucket', { token })).body.bucket;

  test('a bucket is shown without its secret key, and removing it deletes the stored key', async () => {
    expect(await get()).toBeNull();
    expect((await put()).body).toEqual({ bucket: { ...place, since: expect.any(String) } });
    expect(await get()).toMatchObject(place);
    const names = async (): Promise<unknown> =>
      (await api.sql.query(`SELECT name FROM secrets WHERE name LIKE 'backup-bucket:%'`)).rows;
    expect(await names()).toHaveLength(1);
    // Another key is another one, and of the former nothing stays.
    const byName = place.endpoint.replace('127.0.0.1', 'localhost');
    expect((await put({ endpoint: byName })).status).toBe(200);
    expect(await names()).toHaveLength(1);
    expect((await api.send('DELETE', 'tenants/acme/backup-bucket', { token })).status).toBe(204);
    expect([await get(), await names()]).toEqual([null, []]);
    const { rows } = await api.sql.query('SELECT action, detail FROM audit_events ORDER BY seq');
    expect(rows.map(({ action }) => action)).toEqual([
      'backup-bucket.set',
      'backup-bucket.set',
      'backup-bucket.remove',
    ]);
    expect(JSON.stringify(rows)).not.toContain('secretAccessKey');
  });

  test.each([
    [
      'an unknown access key',
      { accessKeyId: 'other' },
      'the bucket rejected the request: InvalidAccessKeyId',
    ],
    ['an unknown bucket name', { bucket: 'nobodys' }, 'the bucket rejected the request: NoSuchBucket'],
    ['an unreachable endpoint', { endpoint: 'http://127.0.0.1:1' }, 'the bucket is unreachable'],
    [
      'an address outside the allowed networks',
      { endpoint: 'http://127.0.0.2:1' },
      '127.0.0.2 is outside the networks allowed for tenant buckets',
    ],
  ])('a bucket with %s is refused', async (_, more, detail) => {
    expect((await put(more)).body).toMatchObject({ code: 'BUCKET_REFUSED', detail });
    expect(await get()).toBeNull();
  });

  test.each([1, 36, 100_000])(
    'a web server that answers everything with %d bytes is refused',
    async (bytes) => {
      const web = createWebServer((request, response) => {
        request.resume().on('end', () => response.end('x'.repeat(bytes)));
      });
      await new Promise<void>((resolve) => web.listen(0, '127.0.0.1', resolve));
      const { body } = await put({ endpoint: `http://127.0.0.1:${(web.address() as AddressInfo).port}` });
      web.close();
      web.closeAllConnections();
      expect(body.code).toBe('BUCKET_REFUSED');
      expect(await get()).toBeNull();
    },
  );

  test.each([
    'file:///etc/passwd',
    'http://user:word@127.0.0.1',
    'http://127.0.0.1/path',
    'http://127.0.0.1?a',
  ])('the endpoint %s is rejected as invalid', async (endpoint) => {
    expect((await put({ endpoint })).body.code).toBe('REQUEST_INVALID');
  });
});

describe('without allowed private networks', () => {
  test.each(['http://127.0.0.1:1', 'http://localhost:1', 'http://0x7f000001:1', 'http://[::1]:1'])(
    'the endpoint %s is refused',
    async (endpoint) => {
      const buckets = new TenantBuckets({} as never, {} as never, new OpenNetworks([]));
      await expect(buckets.probe({ ...place, endpoint }, 'S3RVER')).rejects.toMatchObject({
        message: expect.stringContaining('is outside the networks allowed for tenant buckets'),
      });
    },
  );
});

describe('in the backup worker', () => {
  let world: BackupFixture;
  let buckets: TenantBuckets;
  beforeAll(async () => {
    world = await BackupFixture.start();
    buckets = new TenantBuckets(world.prisma, world.secrets, new OpenNetworks(['127.0.0.0/8']), 500);
  });
  afterAll(() => world.stop());

  beforeEach(() =>
    world.sql.query(
      'DELETE FROM backup_schedules; DELETE FROM clusters; DELETE FROM backup_places; DELETE FROM backup_buckets',
    ),
  );

  /** Clusters of a tenant with a bucket; their control planes are its own. */
  async function addAway(tenant: string, count: number, endpoint = place.endpoint): Promise<string[]> {
    const ids = await world.addClusters(tenant, count);
    await world.sql.query(`UPDATE machine_sets SET source_kind = 'machines' WHERE cluster_id = ANY ($1)`, [
      ids,
    ]);
    await setBucket(tenant, endpoint);
    return ids;
  }
  async function setBucket(tenant: string, endpoint = place.endpoint): Promise<void> {
    const { rows } = await world.sql.query<{ id: string }>(
      `INSERT INTO backup_buckets (id, tenant_id, endpoint, region, bucket, access_key_id, since)
       SELECT gen_random_uuid(), id, $2, 'us-east-1', 'acme-etcd', 'S3RVER', now() FROM tenants WHERE name = $1 RETURNING id`,
      [tenant, endpoint],
    );
    await buckets.keepSecret(rows[0]?.id ?? '', 'S3RVER');
  }
  const tools = () => world.tools(new PlacedBackupStore(world.store, buckets));
  async function backUp(clusterId: string): Promise<string> {
    const now = world.now();
    const task = await world.repository.claim(clusterId, now, new Date(now.getTime() + 60_000));
    return task === undefined ? 'not due' : takeBackup(tools(), task, new Transfer());
  }
  const inBucket = (clusterId: string): string[] =>
    readdirSync(path.join(dir, 'acme-etcd'), { recursive: true, encoding: 'utf8' }).filter(
      (file) => file.startsWith(`${clusterId}/`) && file.endsWith('_object'),
    );
  const newest = async (clusterId: string): Promise<string> =>
    (await world.sql.query<{ id: string }>('SELECT id FROM etcd_backups WHERE cluster_id = $1', [clusterId]))
      .rows[0]?.id ?? '';
  const left = async (): Promise<unknown> =>
    (await world.sql.query('SELECT id FROM backup_buckets WHERE left_at IS NOT NULL')).rows;

  test('the bucket gets unmanaged backups only, and they stay readable after it is removed', async () => {
    const [own = '', hosted = ''] = await addAway('both', 2);
    await world.sql.query(`UPDATE machine_sets SET source_kind = 'managed' WHERE cluster_id = $1`, [hosted]);
    expect([await backUp(own), await backUp(hosted)]).toEqual(['taken', 'taken']);
    expect([inBucket(own).length, inBucket(hosted).length]).toEqual([1, 0]);
    expect([await world.store.list(own), await world.store.list(hosted)]).toEqual([
      [],
      [await newest(hosted)],
    ]);

    const markOf = async (id: string): Promise<string> =>
      (await buffer(new PlacedBackupStore(world.store, buckets).get(`${id}/${await newest(id)}`))).toString(
        'latin1',
        0,
        4,
      );
    expect([await markOf(own), await markOf(hosted)]).toEqual(['QBK1', 'QBK2']);

    await world.sql.query('UPDATE backup_buckets SET left_at = now()');
    const { archive, keys } = tools();
    const name = { clusterId: own, id: await newest(own) };
    await buckets.forgetLeft();
    expect(await archive.verify(name, await keys.load(own))).toMatch(/^[0-9a-f]{64}$/);
    world.pass(2 * HOUR);
    expect(await backUp(own)).toBe('taken');
    expect(await world.store.list(own)).toHaveLength(1);

    expect(await left()).toHaveLength(1);
    await archive.delete(name);
    expect(await left()).toEqual([]);
    expect(inBucket(own)).toEqual([]);
  });

  /** The bucket rejects the key with which it was set. */
  const revokeKey = (): Promise<unknown> =>
    world.sql.query(`UPDATE backup_buckets SET access_key_id = 'old'`);

  test('the newest key of a bucket reads its older backups, also after the bucket is removed', async () => {
    const [own = ''] = await addAway('rotates', 1);
    await backUp(own);
    const { archive, keys } = tools();
    const name = { clusterId: own, id: await newest(own) };
    const read = async (): Promise<string> => archive.verify(name, await keys.load(own));
    await revokeKey();
    await expect(read()).rejects.toMatchObject({
      code: 'BUCKET_FAILED',
      message: 'the bucket rejected the request: InvalidAccessKeyId',
    });

    await world.sql.query('UPDATE backup_buckets SET left_at = now()');
    await setBucket('rotates', `${place.endpoint}/`);
    await expect(read()).resolves.toHaveLength(64);
    await world.sql.query('UPDATE backup_buckets SET left_at = now() WHERE left_at IS NULL');
    await buckets.forgetLeft();
    await expect(read()).resolves.toHaveLength(64);
    await archive.delete(name);
    expect(await left()).toEqual([]);
  });

  test('a backup that the bucket does not delete is reported once, and deleted with a new key', async () => {
    const [own = ''] = await addAway('undeleted', 1);
    await backUp(own);
    await revokeKey();
    await world.repository.retire([await newest(own)], world.now());
    const worker = new BackupWorker({ ...tools(), log, ended: () => undefined });
    await worker.deleteExpired();
    world.pass(2 * HOUR);
    await worker.deleteExpired();
    const { rows } = await world.sql.query(
      `SELECT message, count FROM events WHERE cluster_id = $1 AND reason = 'BackupNotDeleted'`,
      [own],
    );
    expect(rows).toEqual([{ message: expect.stringContaining('InvalidAccessKeyId'), count: 1 }]);

    await world.sql.query('UPDATE backup_buckets SET left_at = now()');
    await setBucket('undeleted');
    world.pass(2 * HOUR);
    await worker.deleteExpired();
    expect([inBucket(own), await taken([own])]).toEqual([[], 0]);
  });

  test('after 30 days, a backup that the bucket does not delete is left to the tenant', async () => {
    const [own = ''] = await addAway('left-over', 1);
    await backUp(own);
    await revokeKey();
    await world.repository.retire([await newest(own)], world.now());
    const worker = new BackupWorker({ ...tools(), log, ended: () => undefined });
    await worker.deleteExpired();
    world.pass(30 * 24 * HOUR);
    await worker.deleteExpired();
    const { rows } = await world.sql.query(
      `SELECT FROM events WHERE cluster_id = $1 AND reason = 'BackupLeftInBucket'`,
      [own],
    );
    expect([rows.length, await taken([own])]).toEqual([1, 0]);
  });

  test('a snapshot that fails on one member is taken again from the next', async () => {
    const [own = ''] = await addAway('breaks-off', 1);
    const task = await world.repository.claim(own, world.now(), new Date(world.now().getTime() + 60_000));
    const { snapshots, ...parts } = tools();
    let asked = 0;
    async function* take(...asks: Parameters<EtcdSnapshots['take']>): AsyncGenerator<Uint8Array> {
      asked += 1;
      if (asked === 1) {
        throw new Error('broken off');
      }
      yield* snapshots.take(...asks);
    }
    const both = { ...parts, snapshots: { take } as unknown as EtcdSnapshots };
    const [machine] = task?.machines ?? [];
    const machines = [machine, machine];
    const outcome = await takeBackup(both, { ...task, machines } as BackupTask, new Transfer());
    expect([outcome, asked, inBucket(own).length]).toEqual(['taken', 2, 1]);
  });

  const log = { debug: jest.fn(), info: jest.fn(), warn: jest.fn(), error: jest.fn() };
  const taken = async (ids: readonly string[]): Promise<number> =>
    (await world.sql.query('SELECT FROM etcd_backups WHERE cluster_id = ANY ($1)', [ids])).rows.length;
  const addSick = async (name: string): Promise<string[]> => {
    const sick = Array.from({ length: 10 }, (_, n) => addAway(`${name}-${n}`, 1, silence));
    return (await Promise.all(sick)).flat();
  };

  test('ten hanging tenant buckets do not block backups to the platform store', async () => {
    const sick = await addSick('hangs');
    const well = await world.addClusters('well', 3);
    const hanging = new TenantBuckets(world.prisma, world.secrets, new OpenNetworks(['127.0.0.0/8']), 60_000);
    const parts = world.tools(new PlacedBackupStore(world.store, hanging));
    let ended = 0;
    const worker = new BackupWorker({ ...parts, log, ended: () => (ended += 1) });
    await until('they are taken', async () => {
      await worker.poll();
      return (await taken(well)) === well.length;
    });
    const outcome = [ended, await taken(sick)];
    hangsUp = true;
    held.forEach((socket) => socket.destroy());
    await worker.stop();
    hangsUp = false;
    // None of those that hang had to end for it.
    expect(outcome).toEqual([well.length, 0]);
  });

  test("ten slow tenant buckets delay another tenant's backup by minutes, although none of them ends", async () => {
    await addSick('slow');
    world.pass(1000);
    const well = await addAway('waits', 1);
    const slow = new TenantBuckets(world.prisma, world.secrets, new OpenNetworks(['127.0.0.0/8']), 600_000);
    const outcomes: string[] = [];
    const worker = new BackupWorker(
      { ...world.tools(new PlacedBackupStore(world.store, slow)), log, ended: (one) => outcomes.push(one) },
      { ...BACKUP_WORKER_DEFAULTS, claimMs: HOUR, reportEveryMs: HOUR },
    );
    try {
      await worker.poll();
      world.pass(61_000);
      await worker.poll();
      await until('it is taken', async () => outcomes.length > 0);
      expect([outcomes, await taken(well)]).toEqual([['taken'], 1]);
    } finally {
      hangsUp = true;
      held.forEach((socket) => socket.destroy());
      await worker.stop();
      hangsUp = false;
    }
  });

  test('a hanging bucket times out and frees its slot for the next', async () => {
    await addSick('gives-up');
    const well = await addAway('well-away', 1);
    const worker = new BackupWorker({ ...tools(), log, ended: () => undefined }, BACKUP_WORKER_DEFAULTS);
    await until('it has had its turn', async () => {
      await worker.poll();
      return (await taken(well)) === 1;
    });
    await worker.stop();
  });
});
