/** What the database records of backups: their interval, their failures, and the history that each belongs to. */
import { buffer } from 'node:stream/consumers';
import { DomainError } from '../../src/domain/shared/errors';
import { abandonHistory } from '../../src/database/statements/backup-status';
import {
  abandonRestore,
  askForBackup,
  beginRestore,
  postponeRestore,
} from '../../src/database/statements/write-restore';
import { writeEtcdUpkeep } from '../../src/database/statements/write-etcd-upkeep';
import type { EtcdUpkeep } from '../../src/domain/planner/model/stored/etcd';
import type { BackupArchive } from '../../src/reconcile/backup/backup-archive';
import { BACKUP_REASONS } from '../../src/reconcile/backup/backup-schedule.repository';
import { takeBackup, type BackupTools } from '../../src/reconcile/backup/take-backup';
import { Transfer } from '../../src/reconcile/backup/transfer';
import type { BackupStore } from '../../src/reconcile/ports/backup-store';
import { BackupFixture } from '../support/backup-fixture';
import { clusterRows } from '../support/cluster-rows';
import { backupOf } from '../../src/database/statements/cluster-views';
import { readClusterRecords } from '../../src/database/statements/read-cluster-records';
import { rowsOf } from '../../src/database/statements/read-cluster-state';
import type { ClusterRows } from '../../src/reconcile/cluster/cluster-rows';

const MINUTE = 60_000;
let world: BackupFixture;
let tenants = 0;
beforeAll(async () => {
  world = await BackupFixture.start();
});
afterAll(() => world.stop());

async function addCluster(size = 'xs', more: object = {}): Promise<string> {
  const [id = ''] = await world.addClusters(`t${(tenants += 1)}`, 1);
  await world.sql.query(
    `UPDATE clusters SET spec = jsonb_set(spec, '{controlPlane,source,size}', $2) || $3 WHERE id = $1`,
    [id, JSON.stringify(size), more],
  );
  return id;
}

async function claim(clusterId: string) {
  world.pass(1);
  await world.prisma.backupSchedule.update({ where: { clusterId }, data: { dueAt: world.now() } });
  return (await world.repository.claim(clusterId, world.now(), new Date(world.now().getTime() + MINUTE)))!;
}
const backUp = async (clusterId: string, tools: BackupTools = world.tools()): Promise<string> =>
  takeBackup(tools, await claim(clusterId), new Transfer());
const stateOf = async (id: string) =>
  backupOf(await world.prisma.cluster.findUniqueOrThrow({ where: { id } }));
const rowsFor = async (id: string): Promise<ClusterRows> =>
  rowsOf((await readClusterRecords(world.prisma, id))!);
const events = async (clusterId: string): Promise<string[]> =>
  (await world.prisma.event.findMany({ where: { clusterId }, orderBy: { id: 'asc' } })).map(
    (e) => `${e.reason}: ${e.message}`,
  );

/** The time from the start of the last backup to the next, once the schedules have been checked. */
async function intervalMinutes(clusterId: string): Promise<number> {
  await world.repository.keepSchedules(world.now());
  const { dueAt, startedAt } = await world.prisma.backupSchedule.findUniqueOrThrow({ where: { clusterId } });
  return (dueAt!.getTime() - startedAt!.getTime()) / MINUTE;
}
const about = (minutes: number) => ({
  asymmetricMatch: (found: number) => Math.abs(found - minutes) <= 0.051 * minutes,
});

/** A size that the operator has added or edited. */
const withMachines = (machines: number): object => ({
  controlPlane: { source: { kind: 'managed', size: machines === 1 ? 'custom' : 'xs', tier: { machines } } },
});

test.each([
  ['xs', {}, 5],
  ['xs', { explicitBackupInterval: true }, 60],
  ['m', {}, 5],
  ['m', { explicitBackupInterval: true }, 60],
  ['custom', withMachines(1), 5],
  ['xs', withMachines(3), 5],
])(
  'size %s with %j is due again in %i minutes, also after a backup by release 0.2.0',
  async (size, more, minutes) => {
    const clusterId = await addCluster(size, more);
    await backUp(clusterId);
    expect(await intervalMinutes(clusterId)).toEqual(about(minutes));
    const dueAt = new Date(world.now().getTime() + 60 * MINUTE);
    await world.prisma.backupSchedule.update({ where: { clusterId }, data: { dueAt } });
    expect(await intervalMinutes(clusterId)).toEqual(about(minutes));
  },
);

test.each([
  ['m', {}, 15],
  ['m', { features: { backupIntervalSeconds: 300 } }, 5],
  ['xs', {}, 5],
  ['xs', withMachines(3), 15],
])(
  'size %s with %j and a snapshot of 250 MiB is due again in %i minutes, without an event',
  async (size, more, minutes) => {
    const id = await addCluster(size, more);
    const tools = world.tools();
    const writeChunked: BackupArchive['writeChunked'] = async (...args) => ({
      ...(await tools.archive.writeChunked(...args)),
      snapshotBytes: 250 * 2 ** 20,
    });
    const large = {
      ...tools,
      archive: Object.assign(Object.create(tools.archive) as BackupArchive, { writeChunked }),
    };
    await backUp(id, large);
    await backUp(id, large);
    expect(await intervalMinutes(id)).toEqual(about(minutes));
    await backUp(id);
    expect(await intervalMinutes(id)).toEqual(about(5));
    expect(await events(id)).toEqual([]);
  },
);

test('size m that only release 0.6.0 has backed up stays hourly until its next backup', async () => {
  const clusterId = await addCluster('m');
  await backUp(clusterId);
  await world.prisma
    .$executeRaw`UPDATE clusters SET backup = backup - 'defaultIntervalSeconds' WHERE id = ${clusterId}::uuid`;
  const dueAt = new Date(world.now().getTime() + 60 * MINUTE);
  await world.prisma.backupSchedule.update({ where: { clusterId }, data: { dueAt } });
  expect(await intervalMinutes(clusterId)).toEqual(about(60));
  await backUp(clusterId);
  expect(await intervalMinutes(clusterId)).toEqual(about(5));
});

test('a backup that failed in an outage is due once the control plane is available, and backs off if it fails again', async () => {
  const clusterId = await addCluster('m');
  const store = Object.assign(Object.create(world.store) as BackupStore, {
    put: () => Promise.reject(new Error('down')),
  });
  const becomeAvailable = (status: string) => {
    world.pass(1_000);
    const conditions = [{ type: 'Available', status, lastTransitionTime: world.now().toISOString() }];
    return world.prisma.cluster.update({ where: { id: clusterId }, data: { conditions } });
  };
  await backUp(clusterId, world.tools(store));
  await becomeAvailable('False');
  expect(await intervalMinutes(clusterId)).toBe(1);
  await becomeAvailable('True');
  expect(await intervalMinutes(clusterId)).toBe(2_000 / MINUTE);
  await backUp(clusterId, world.tools(store));
  expect(await intervalMinutes(clusterId)).toBe(2);
});

test('a large etcd that takes 150 s gets 15 minutes and an event, and 5 minutes again once it is fast', async () => {
  const id = await addCluster();
  const tools = world.tools();
  const writeChunked: BackupArchive['writeChunked'] = async (...args) => {
    world.pass(150_000);
    return { ...(await tools.archive.writeChunked(...args)), snapshotBytes: 2 ** 30 };
  };
  const slow = {
    ...tools,
    archive: Object.assign(Object.create(tools.archive) as BackupArchive, { writeChunked }),
  };
  await backUp(id, slow);
  await backUp(id, slow);
  expect(await intervalMinutes(id)).toEqual(about(15));
  await backUp(id);
  expect(await intervalMinutes(id)).toEqual(about(5));
  expect(await events(id)).toEqual([
    'BackupIntervalLengthened: etcd is too large to back up every 5 minutes, so the interval is 15 minutes',
    'BackupIntervalRestored: etcd is backed up at its usual interval again',
  ]);
});

test.each([
  [Object.assign(new Error('ENOSPC: write /srv/backups'), { code: 'ENOSPC' }), 'the backup store is full'],
  [
    Object.assign(new Error('connect 10.0.0.9:443'), { code: 'ECONNREFUSED' }),
    'the backup store is unreachable',
  ],
  [Object.assign(new Error('arn:aws:s3:::ours'), { name: 'AccessDenied' }), 'the backup store denies access'],
  [new DomainError('unavailable', 'MACHINE_BUSY', 'at 10.0.0.7'), 'the control plane machine is busy'],
  [new Error('10.0.0.8'), "an internal error, which is in the worker's log"],
])('a backup that fails with %s says "%s" until one succeeds', async (error, message) => {
  const id = await addCluster();
  const store = Object.assign(Object.create(world.store) as BackupStore, {
    put: () => Promise.reject(error),
  });
  await backUp(id, world.tools(store));
  expect((await stateOf(id)).lastFailure).toEqual({ at: world.now(), message });
  await backUp(id, world.tools(store));
  expect(await events(id)).toEqual([
    `BackupFailed: the etcd backup failed 2 times in a row: ${message}; retrying`,
  ]);
  await backUp(id);
  expect((await stateOf(id)).lastFailure).toBeUndefined();
});

test('a running backup shows its bytes until it ends', async () => {
  const id = await addCluster();
  const task = await claim(id);
  const progress = { phase: 'snapshot', bytes: 5, at: world.now() } as const;
  await world.repository.extend(task, new Date(world.now().getTime() + MINUTE), progress);
  expect((await stateOf(id)).transfer).toEqual(progress);
  await takeBackup(world.tools(), task, new Transfer());
  expect((await stateOf(id)).transfer).toBeUndefined();
});

test.each(['restore', 'deletion'] as const)(
  "the backup before a %s is listed as awaited, although many of its tenant's were due earlier",
  async (reason) => {
    const [id = '', ...others] = await world.addClusters(`t${(tenants += 1)}`, 10);
    for (const other of others) {
      await askForBackup(world.prisma, (await rowsFor(other)).cluster, 'request', world.now());
    }
    world.pass(MINUTE);
    await askForBackup(world.prisma, (await rowsFor(id)).cluster, reason, world.now());
    const due = await world.repository.listDue(world.now());
    const awaited = due.filter(
      ({ clusterId, isAwaited }) => isAwaited && [id, ...others].includes(clusterId),
    );
    expect(awaited.map(({ clusterId }) => clusterId)).toEqual([id]);
  },
);

test('a backup records how long it took', async () => {
  const id = await addCluster();
  const task = await claim(id);
  const now = (): Date => (world.pass(MINUTE), world.now());
  await takeBackup({ ...world.tools(), now }, task, new Transfer());
  const { newest, verifiedAt, tookMs } = await stateOf(id);
  expect(tookMs).toBe(Number(verifiedAt) - Number(newest?.takenAt));
  expect(tookMs).toBeGreaterThan(0);
});

describe('etcd maintenance', () => {
  async function record(id: string, more: Partial<EtcdUpkeep>): Promise<void> {
    const at = world.now();
    const round: EtcdUpkeep = { cause: 'no-space', startedAt: at, updatedAt: at, attempted: [], ...more };
    const { cluster } = await rowsFor(id);
    await world.prisma.$transaction((tx) => writeEtcdUpkeep(tx, cluster, round));
  }

  test('cannot defragment during a backup, which goes on', async () => {
    const id = await addCluster();
    const running = await claim(id);
    await expect(record(id, { cause: 'fragmentation', pending: 'a' })).rejects.toMatchObject({
      kind: 'stale',
    });
    await record(id, { cause: 'fragmentation', outcome: 'done' });
    expect(await takeBackup(world.tools(), running, new Transfer())).toBe('taken');
  });

  test('keeps a backup from starting during a defragmentation, for at most 10 minutes', async () => {
    const id = await addCluster();
    await record(id, { cause: 'fragmentation', pending: 'a' });
    expect(await claim(id)).toBeUndefined();
    world.pass(10 * MINUTE);
    expect(await claim(id)).toBeDefined();
  });

  test('of a full etcd cancels the running backup, and holds back the next until the round ends', async () => {
    const id = await addCluster();
    const running = await claim(id);
    const progress = { phase: 'snapshot', bytes: 5, at: world.now() } as const;
    await world.repository.extend(running, new Date(world.now().getTime() + MINUTE), progress);
    await record(id, { quotaBytes: 1 });
    expect((await stateOf(id)).transfer).toBeUndefined();
    expect(await world.repository.extend(running, world.now(), progress)).toBe(false);
    const { backup, etcdUpkeep } = (await rowsFor(id)).cluster;
    expect([backup?.runningSince, etcdUpkeep?.backupCancelledAt]).toEqual([undefined, world.now()]);
    expect(await claim(id)).toBeUndefined();

    await record(id, { quotaBytes: 1, outcome: 'done' });
    expect(await backUp(id)).toBe('taken');
  });
});

describe('after a restore', () => {
  const taken = async (id: string): Promise<string> => (await backUp(id), (await stateOf(id)).newest!.id);
  const inHistory = async (id: string): Promise<string[]> =>
    (await world.repository.listKept(id)).flatMap((b) => (b.abandoned ? [] : b.id)).sort();

  test('later backups are abandoned, also when one is read again, and undoing the restore abandons only those taken since', async () => {
    const id = await addCluster();
    const first = await taken(id);
    const restored = await taken(id);
    const bad = await taken(id);
    await abandonHistory(world.prisma, id, restored);
    const row = await world.prisma.etcdBackup.findUniqueOrThrow({ where: { id: bad } });
    await world.repository.endReading(row, world.now(), world.now(), 'unreadable');
    await world.repository.endReading(row, world.now(), world.now());
    expect([(await stateOf(id)).newest?.id, await inHistory(id)]).toEqual([restored, [first, restored]]);

    await taken(id);
    await abandonHistory(world.prisma, id, bad);
    expect([(await stateOf(id)).newest?.id, await inHistory(id)]).toEqual([bad, [first, restored, bad]]);
  });

  test('a return to a history of two restores ago keeps the backups of that history alone', async () => {
    const id = await addCluster();
    const a = await taken(id);
    const b = await taken(id);
    const c = await taken(id);
    await abandonHistory(world.prisma, id, a);
    const d = await taken(id);
    await abandonHistory(world.prisma, id, b);
    expect(await inHistory(id)).toEqual([a, b]);
    await abandonHistory(world.prisma, id, d);
    expect(await inHistory(id)).toEqual([a, d]);
    await abandonHistory(world.prisma, id, c);
    expect(await inHistory(id)).toEqual([a, b, c]);
  });

  test('that is withdrawn before its wipe, no backup is abandoned', async () => {
    const id = await addCluster();
    const backups = [await taken(id), await taken(id)];
    const at = world.now();
    const restore = {
      backupId: backups[0],
      clusterId: id,
      takenAt: at,
      at,
      formerNodes: [],
      by: 'ann',
      reason: '',
    };
    await world.sql.query('UPDATE clusters SET restore = $2 WHERE id = $1', [id, restore]);
    await beginRestore(world.prisma, await rowsFor(id), at, []);
    await abandonRestore(world.prisma, (await rowsFor(id)).cluster, 'the cluster responds again', at);
    expect(await inHistory(id)).toEqual(backups);
  });

  test('that is postponed before its wipe, a rebuild would use the newest backup again', async () => {
    const id = await addCluster();
    const backups = [await taken(id), await taken(id)];
    const at = world.now();
    const requested = {
      backupId: backups[0],
      clusterId: id,
      takenAt: at,
      at,
      formerNodes: [],
      by: 'ann',
      reason: '',
    };
    await world.sql.query('UPDATE clusters SET restore = $2 WHERE id = $1', [
      id,
      { ...requested, checkedAt: at },
    ]);
    const load = async (): Promise<ClusterRows> => rowsOf((await readClusterRecords(world.prisma, id))!);
    await beginRestore(world.prisma, await load(), at, []);
    expect(await inHistory(id)).toEqual([backups[0]]);

    await postponeRestore(world.prisma, (await load()).cluster, at);
    const { restore, bootstrappedAt, backup } = (await load()).cluster;
    expect({ restore, bootstrappedAt }).toEqual({
      restore: { ...requested, formerNodes: expect.any(Array) },
      bootstrappedAt: at,
    });
    expect([backup?.newest?.id, await inHistory(id)]).toEqual([backups[1], backups]);
  });

  test('a backup that was running when it began is never listed, and none starts until etcd is back', async () => {
    const id = await addCluster();
    const backupId = await taken(id);
    const running = await claim(id);
    const restore = { backupId, clusterId: id, takenAt: world.now(), at: world.now(), formerNodes: [] };
    await world.sql.query('UPDATE clusters SET restore = $2 WHERE id = $1', [id, restore]);
    const rows = clusterRows({ cluster: { id, restore: { ...restore, by: 'token:ann', reason: '' } } });
    await beginRestore(world.prisma, rows, world.now(), []);
    expect(await takeBackup(world.tools(), running, new Transfer())).toBe('lost');
    expect(await claim(id)).toBeUndefined();
    expect([await inHistory(id), await world.faults(id)]).toEqual([[backupId], []]);
  });
});

test('a request that follows the one for a minor upgrade leaves the backup its longer retention', async () => {
  const id = await addCluster();
  const cluster = await world.prisma.cluster.findUniqueOrThrow({ where: { id } });
  await askForBackup(world.prisma, cluster, 'minor-upgrade', world.now());
  await askForBackup(world.prisma, cluster, 'request', world.now());
  await backUp(id);
  await askForBackup(world.prisma, cluster, 'request', world.now());
  await backUp(id);
  const backups = await world.prisma.etcdBackup.findMany({
    where: { clusterId: id },
    orderBy: { takenAt: 'asc' },
  });
  expect(backups.map(({ reason }) => reason)).toEqual(['minor-upgrade', 'request']);
});

test.each([
  ['is idle', 'Fresh', '2 minutes', false],
  ['waits for something', 'Fresh', '30 seconds', true],
  ['has missed a backup', 'BackupMissed', '2 minutes', true],
])(
  'after a scheduled backup, a cluster that %s (%s, due in %s) is reconciled: %s',
  async (_, reason, due, isReconciled) => {
    const id = await addCluster();
    await backUp(id);
    const conditions = [
      { type: 'BackedUp', reason, message: 'earlier' },
      { type: 'Ready', message: 'ready' },
    ];
    await world.sql.query('UPDATE clusters SET conditions = $2 WHERE id = $1', [
      id,
      JSON.stringify(conditions),
    ]);
    await world.sql.query(
      `INSERT INTO reconcile_keys (key, tenant_id, due_at) SELECT 'cluster:' || id, tenant_id, now() + $2 FROM clusters WHERE id = $1`,
      [id, due],
    );
    await world.sql.query('DELETE FROM outbox');
    await backUp(id);
    const announced = await world.sql.query(`SELECT hint_key FROM outbox WHERE kind = 'Cluster'`);
    expect(announced.rows).toEqual([{ hint_key: isReconciled ? `cluster:${id}` : null }]);
    expect((await world.prisma.cluster.findUniqueOrThrow({ where: { id } })).conditions).toMatchObject([
      {
        message: isReconciled
          ? 'earlier'
          : expect.stringContaining('the newest verified etcd backup is from'),
      },
      { message: 'ready' },
    ]);
  },
);

test('only a scheduled backup is stored in chunks', async () => {
  const id = await addCluster();
  const markOf = async (reason: string): Promise<string> => {
    await world.prisma.backupSchedule.update({ where: { clusterId: id }, data: { reason } });
    expect(await backUp(id)).toBe('taken');
    const newest = await world.prisma.etcdBackup.findFirstOrThrow({
      where: { clusterId: id },
      orderBy: { id: 'desc' },
    });
    const name = { clusterId: id, id: newest.id };
    expect(await world.tools().archive.verify(name, await world.keys.load(id))).toBe(newest.sha256);
    return (await buffer(world.store.get(`${id}/${newest.id}`))).toString('latin1', 0, 4);
  };
  for (const reason of BACKUP_REASONS) {
    expect([reason, await markOf(reason)]).toEqual([reason, reason === 'schedule' ? 'QBK2' : 'QBK1']);
  }
});

test("a machine without a config does not give a backup the template's Kubernetes version", async () => {
  const id = await addCluster('xs', { kubernetesVersion: '1.37.0' });
  await world.sql.query('UPDATE machines SET kubernetes = $2 WHERE id = $1', [
    id,
    { versions: { apiServer: '1.36.3' } },
  ]);
  await world.sql.query(
    `INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, cluster_id, machine_set_id, facts)
     SELECT gen_random_uuid(), tenant_id, provider_id, 'blank-' || id, 'b:1', 'b:2', id, id, $2 FROM machines WHERE id = $1`,
    [id, { contact: 'maintenance' }],
  );
  expect((await claim(id)).kubernetesVersion).toBe('1.36.3');
});
