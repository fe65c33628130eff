/**
 * Interrupts a backup at every point: no broken backup is ever listed, and the next one succeeds. Also tests later
 * stages.
 */
import { JobIntervals } from '../../src/infrastructure/bullmq/periodic-jobs';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Readable } from 'node:stream';
import { DomainError } from '../../src/domain/shared/errors';
import type { BackupScheduleRepository } from '../../src/reconcile/backup/backup-schedule.repository';
import { BackupInspector, type InspectionOutcome } from '../../src/reconcile/backup/backup-inspector';
import { BACKUP_WORKER_DEFAULTS, BackupWorker } from '../../src/reconcile/backup/backup-worker';
import { INTERRUPTED, takeBackup, type BackupTools } from '../../src/reconcile/backup/take-backup';
import { Transfer } from '../../src/reconcile/backup/transfer';
import type { BackupStore } from '../../src/reconcile/ports/backup-store';
import type { ClusterSecrets } from '../../src/reconcile/ports/cluster-secrets';
import type { RestoreDrill } from '../../src/reconcile/ports/restore-drill';
import { BackupFixture, snapshotWith } from '../support/backup-fixture';
import { until } from '../support/simulated-cloud';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const log = { debug: jest.fn(), info: jest.fn(), warn: jest.fn(), error: jest.fn() };
const calm = new AbortController().signal;

let world: BackupFixture;
beforeAll(async () => {
  world = await BackupFixture.start();
});
afterAll(() => world.stop());
beforeEach(() =>
  world.sql.query('DELETE FROM backup_schedules; DELETE FROM etcd_backups; DELETE FROM clusters'),
);

type Ending = 'the worker dies' | 'it fails';

/** Counts every call and chunk that leaves the worker, and simulates a crash at the chosen one. */
class Fate {
  private count = 0;
  reached = false;
  readonly death: Promise<'dead'>;
  private die: (word: 'dead') => void = () => undefined;
  private readonly held: ((error: Error) => void)[] = [];

  constructor(
    private readonly at: number,
    private readonly ending: Ending,
  ) {
    this.death = new Promise((resolve) => (this.die = resolve));
  }

  /** Closes the crashed worker's files, as the operating system would. */
  bury(): void {
    this.held.forEach((close) => close(new Error('dead')));
  }

  private async meet(): Promise<void> {
    this.count += 1;
    if (this.count === this.at) {
      this.reached = true;
      if (this.ending === 'it fails') {
        throw new DomainError('unavailable', 'MACHINE_UNREACHABLE', 'gone');
      }
    }
    await this.live();
  }

  /** A crashed worker makes no further calls. */
  private async live(): Promise<void> {
    if (this.reached && this.ending === 'the worker dies') {
      this.die('dead');
      await new Promise((_, reject) => this.held.push(reject));
    }
  }

  async *stream(source: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of source) {
      await this.meet();
      yield chunk;
    }
    await this.meet();
  }

  /** Wraps an object, and counts each of its answered calls and each chunk that it reads or writes. */
  rule<T extends object>(target: T): T {
    return new Proxy(target, {
      get: (_, name) => {
        const method = Reflect.get(target, name) as (...args: unknown[]) => unknown;
        return (...args: unknown[]) => {
          const call = () =>
            method.apply(
              target,
              args.map((arg) => (isStream(arg) ? this.stream(arg) : arg)),
            );
          return STREAMING.has(name) ? this.stream(call() as AsyncIterable<Uint8Array>) : this.around(call);
        };
      },
    });
  }

  private async around(call: () => unknown): Promise<unknown> {
    await this.live();
    const answer = await call();
    await this.meet();
    return answer;
  }
}

const STREAMING: ReadonlySet<string | symbol> = new Set(['get', 'take']);
const isStream = (value: unknown): value is AsyncIterable<Uint8Array> =>
  typeof value === 'object' && value !== null && Symbol.asyncIterator in value;

async function backUp(
  clusterId: string,
  tools: BackupTools,
  fate?: Fate,
  transfer: Transfer = new Transfer(),
): Promise<string> {
  const task = await world.repository.claim(clusterId, world.now(), new Date(world.now().getTime() + MINUTE));
  if (task === undefined) {
    throw new Error('it is not its turn');
  }
  const outcome = takeBackup(tools, task, transfer);
  return Promise.race([outcome, ...(fate === undefined ? [] : [fate.death])]);
}

const sweep = async (store = world.store): Promise<void> => {
  const worker = new BackupWorker({ ...world.tools(store), log, ended: () => undefined });
  await worker.poll().finally(() => worker.stop());
  await worker.deleteExpired();
};

/** Lets time pass with Quorate running. */
async function passRunning(ms: number): Promise<void> {
  for (let left = ms; left > 0; left -= 6 * HOUR) {
    await world.repository.watchRetention(world.now());
    world.pass(Math.min(left, 6 * HOUR));
  }
}

test('backups continue after a failure in a store that denies deletes', async () => {
  const [clusterId = ''] = await world.addClusters('write-once', 1);
  const denied = () => Promise.reject(new Error('AccessDenied'));
  const store = Object.assign(Object.create(world.store) as BackupStore, { delete: denied });
  const repository = Object.assign(Object.create(world.repository) as BackupScheduleRepository, {
    succeed: denied,
  });
  expect(await backUp(clusterId, { ...world.tools(store), repository })).toBe('failed');
  world.pass(2 * HOUR);
  expect(await backUp(clusterId, world.tools(store))).toBe('taken');
  await sweep(store);
  expect(await world.repository.listKept(clusterId)).toHaveLength(1);
  expect(await world.store.list(clusterId)).toHaveLength(2);

  world.pass(2 * HOUR);
  await backUp(clusterId, world.tools());
  await sweep();
  expect(await world.faults(clusterId)).toEqual([]);
});

test.each<Ending>(['the worker dies', 'it fails'])(
  'if %s at any point of a backup, the next one succeeds and the store stays consistent',
  async (ending) => {
    const [clusterId = ''] = await world.addClusters(ending.replace(/ /g, '-'), 1);
    let points = 0;
    for (;;) {
      const fate = new Fate(points + 1, ending);
      const tools = world.tools(fate.rule(world.store));
      const outcome = await backUp(
        clusterId,
        { ...tools, repository: fate.rule(tools.repository), snapshots: fate.rule(tools.snapshots) },
        fate,
      );
      if (!fate.reached) {
        expect(outcome).toBe('taken');
        break;
      }
      points += 1;
      world.pass(2 * HOUR);
      await world.repository.keepSchedules(world.now());
      expect([points, await backUp(clusterId, world.tools())]).toEqual([points, 'taken']);
      await sweep();
      expect([points, await world.faults(clusterId)]).toEqual([points, []]);
      fate.bury();
      world.pass(2 * HOUR);
    }
    // The crash points cover the start record, the snapshot stream, the store's write and read, and the end record.
    expect(points).toBeGreaterThan(9);
  },
);

test('an interrupted upgrade backup keeps its reason when it is retried', async () => {
  const [clusterId = ''] = await world.addClusters('taken-over', 1);
  await world.sql.query(`UPDATE backup_schedules SET due_at = $1, reason = 'upgrade'`, [world.now()]);
  const interrupted = new Transfer();
  interrupted.abort(INTERRUPTED);
  await backUp(clusterId, world.tools(), undefined, interrupted);
  world.pass(1000);
  expect(await backUp(clusterId, world.tools())).toBe('taken');
  expect((await world.sql.query('SELECT reason FROM etcd_backups WHERE retired_at IS NULL')).rows).toEqual([
    { reason: 'upgrade' },
  ]);
});

test('a store that hangs for one tenant does not delay the backups of others', async () => {
  const sick = new Set(await world.addClusters('sick', 20));
  const others: string[] = [];
  for (let n = 0; n < 18; n += 1) {
    others.push(...(await world.addClusters(`well-${n}`, 10)));
  }
  const hanging: ((error: Error) => void)[] = [];
  const stored = new Map<string, Uint8Array[]>();
  const put = async (name: string, content: AsyncIterable<Uint8Array>): Promise<void> => {
    if (sick.has(name.slice(0, 36))) {
      await new Promise((_, reject) => hanging.push(reject));
    }
    const parts: Uint8Array[] = [];
    for await (const part of content) {
      parts.push(part);
    }
    stored.set(name, parts);
  };
  const get = (name: string) => Readable.from(stored.get(name) ?? []) as AsyncIterable<Uint8Array>;
  const tools = world.tools(Object.assign(Object.create(world.store) as BackupStore, { put, get }));
  let began = 0;
  let ended = 0;
  const load = (id: string) => {
    began += sick.has(id) ? 0 : 1;
    return tools.secrets.load(id);
  };
  const worker = new BackupWorker(
    {
      ...tools,
      secrets: Object.assign(Object.create(tools.secrets) as ClusterSecrets, { load }),
      log,
      ended: () => (ended += 1),
    },
    { ...BACKUP_WORKER_DEFAULTS, claimMs: HOUR, reportEveryMs: HOUR },
  );
  const start = world.now();
  while (ended < others.length && world.now().getTime() - start.getTime() < HOUR) {
    await worker.poll();
    await until('a backup of another tenant has begun', async () => began > 0);
    // The worker goes on with its backlog, so the time limit is for each backup and not for all of them.
    while (began !== ended) {
      const before = ended;
      await until('a backup of another tenant has ended', async () => ended > before);
    }
    world.pass(new JobIntervals().backups);
  }
  expect(hanging).toHaveLength(BACKUP_WORKER_DEFAULTS.limits.perTenant);
  expect(ended).toBe(others.length);
  // All were due at once, and half of the places hang.
  expect(world.now().getTime() - start.getTime()).toBeLessThan(10 * MINUTE);
  hanging.forEach((end) => end(new Error('gone')));
  await worker.stop();
});

test('a backlog of backups is worked off without waiting for another poll', async () => {
  const clusters = await world.addClusters('backlog', 12);
  const worker = new BackupWorker({ ...world.tools(world.store), log, ended: () => undefined });
  const taken = () => world.prisma.etcdBackup.count({ where: { clusterId: { in: clusters } } });
  await worker.poll();
  await until('all are taken', async () => (await taken()) >= clusters.length).finally(() => worker.stop());
  expect(await taken()).toBe(clusters.length);
});

describe('a stored backup', () => {
  const inspect = async (drill?: RestoreDrill, store = world.store): Promise<InspectionOutcome[]> => {
    const seen: InspectionOutcome[] = [];
    const parts = {
      ...world.tools(store),
      log,
      ended: (outcome: InspectionOutcome) => void seen.push(outcome),
    };
    await new BackupInspector({ ...parts, ...(drill && { drill }) }).poll();
    return seen;
  };
  const away = (): BackupStore =>
    Object.assign(Object.create(world.store) as BackupStore, {
      get: () => {
        throw new DomainError('unavailable', 'MACHINE_UNREACHABLE', 'the store is away');
      },
    });
  const one = async <T>(text: string, id: string): Promise<T | undefined> =>
    (await world.sql.query<{ it: T }>(text, [id])).rows[0]?.it;
  const newest = (id: string) =>
    one<string>(`SELECT backup #>> '{newest,id}' AS it FROM clusters WHERE id = $1`, id);
  const told = async (id: string): Promise<string[]> =>
    (
      await world.sql.query<{ reason: string }>(
        'SELECT reason FROM events WHERE cluster_id = $1 ORDER BY first_at',
        [id],
      )
    ).rows.map(({ reason }) => reason);

  beforeEach(() =>
    world.sql.query('DELETE FROM backup_schedules; DELETE FROM etcd_backups; DELETE FROM clusters'),
  );

  test('is marked as broken when damaged, and restorable again once repaired', async () => {
    const [id = ''] = await world.addClusters('reader', 1);
    await backUp(id, world.tools());
    const older = await newest(id);
    world.pass(2 * HOUR);
    await world.repository.keepSchedules(world.now());
    await backUp(id, world.tools());
    expect(await inspect()).toEqual([]);
    const spoiled = (await newest(id)) ?? '';
    const file = path.join(world.dir, id, spoiled);
    const stored = readFileSync(file);
    writeFileSync(file, stored.subarray(1));

    world.pass(DAY);
    expect(await inspect(undefined, away())).toEqual(['unread']);
    expect(await told(id)).toEqual([]);
    world.pass(HOUR);
    expect((await inspect()).sort()).toEqual(['broken', 'whole']);
    expect([await newest(id), await told(id)]).toEqual([older, ['BackupBroken']]);
    writeFileSync(file, stored);
    world.pass(HOUR);
    expect(await inspect()).toEqual(['whole']);
    expect([await newest(id), await told(id)]).toEqual([spoiled, ['BackupBroken', 'BackupWhole']]);
  });

  test('is taken only when Kubernetes is ready, and never from an empty etcd', async () => {
    const [id = ''] = await world.addClusters('starting', 1, false);
    expect(await world.repository.listDue(world.now())).toEqual([]);
    world.pass(2 * HOUR);
    await world.repository.keepSchedules(world.now());
    expect(await backUp(id, world.tools(world.store, snapshotWith('')))).toBe('failed');
    expect([await world.repository.listKept(id), await world.faults(id)]).toEqual([[], []]);
    world.pass(MINUTE);
    expect(await backUp(id, world.tools())).toBe('taken');
  });

  test('stops counting as restorable if an earlier release took it from an empty etcd', async () => {
    const [clusterId = ''] = await world.addClusters('early', 1);
    await backUp(clusterId, world.tools());
    const name = { clusterId, id: (await newest(clusterId)) ?? '' };
    const { archive, keys } = world.tools();
    const { sha256 } = await archive.write(
      name,
      await keys.load(clusterId),
      Readable.from([snapshotWith('')]),
      calm,
    );
    await world.sql.query('UPDATE etcd_backups SET sha256 = $1', [sha256]);
    world.pass(DAY);
    expect(await inspect()).toEqual(['broken']);
    expect(await newest(clusterId)).toBeFalsy();
  });

  test('is test-restored weekly, and the second failure is reported', async () => {
    const [id = ''] = await world.addClusters('driller', 1);
    await backUp(id, world.tools());
    let fails = true;
    const drill: RestoreDrill = {
      run: async (snapshot) => {
        for await (const _ of snapshot) {
          // all of it
        }
        if (fails) {
          throw new Error('etcd ended with 2');
        }
        return { keys: 12, revision: 40 };
      },
    };
    expect(await inspect(drill, away())).toEqual(['unread']);
    world.pass(HOUR);
    expect(await inspect(drill)).toEqual(['does-not-restore']);
    expect([await inspect(drill), await told(id)]).toEqual([[], []]);
    world.pass(HOUR);
    expect([await inspect(drill), await told(id)]).toEqual([['does-not-restore'], ['RestoreDrillFailed']]);
    expect(await one('SELECT broken AS it FROM etcd_backups WHERE cluster_id = $1', id)).toBeNull();
    fails = false;
    world.pass(HOUR);
    expect(await inspect(drill)).toEqual(['restores']);
    expect(await one('SELECT drilled_at AS it FROM etcd_backups WHERE cluster_id = $1', id)).toEqual(
      world.now(),
    );
    expect(await one('SELECT drilled_keys AS it FROM etcd_backups WHERE cluster_id = $1', id)).toBe(12);
    world.pass(6 * DAY);
    expect((await inspect(drill)).filter((outcome) => outcome === 'restores')).toEqual([]);
  });

  test('that needs a newer etcd is skipped without a warning, until a drill passes', async () => {
    const [id = ''] = await world.addClusters('newer', 1);
    await backUp(id, world.tools());
    const status = () => one(`SELECT (backup -> 'drill') - 'at' AS it FROM clusters WHERE id = $1`, id);
    for (let week = 0; week < 2; week += 1) {
      world.pass(7 * DAY);
      expect(await inspect({ run: async () => ({ needsEtcd: '3.8' }) })).toContain('drill-skipped');
    }
    expect([await status(), await told(id)]).toEqual([{ failures: 0, needsEtcd: '3.8' }, []]);
    world.pass(7 * DAY);
    await inspect({ run: async () => ({ keys: 1, revision: 2 }) });
    expect(await status()).toEqual({ failures: 0 });
  });

  test('that cannot be deleted blocks no other deletion, and is retried', async () => {
    const ids = await world.addClusters('swept', 3);
    for (const id of ids) {
      await backUp(id, world.tools());
      await world.repository.retire([(await newest(id)) ?? ''], world.now());
    }
    const [sick = ''] = ids;
    const store = Object.assign(Object.create(world.store) as BackupStore, {
      delete: (name: string) =>
        name.startsWith(sick) ? Promise.reject(new Error('it is locked')) : world.store.delete(name),
    });
    const left = async () => (await Promise.all(ids.map((id) => world.store.list(id)))).flat();
    const [held] = await world.store.list(sick);
    await sweep(store);
    await sweep(store);
    expect(await left()).toEqual([held]);
    world.pass(HOUR);
    await sweep();
    expect(await left()).not.toContain(held);
  });

  test('is not read by the frequent retention sweep', async () => {
    // With so few rows PostgreSQL would otherwise prefer a sequential scan.
    await world.sql.query('SET enable_seqscan = off');
    const { rows } = await world.sql.query<{ 'QUERY PLAN': string }>(
      'EXPLAIN SELECT id FROM etcd_backups WHERE retired_at <= now() ORDER BY retired_at LIMIT 100',
    );
    await world.sql.query('RESET enable_seqscan');
    expect(rows.map((row) => row['QUERY PLAN']).join()).toContain('etcd_backups_retired_at_idx');
  });

  test('is kept with its key while a restore needs it', async () => {
    const [id = ''] = await world.addClusters('ancestor', 1);
    const [successor = ''] = await world.addClusters('successor', 1);
    await backUp(id, world.tools());
    const backupId = (await newest(id)) ?? '';
    const restore = { backupId, clusterId: id };
    await world.sql.query('UPDATE clusters SET restore = $2, bootstrapped_at = NULL WHERE id = $1', [
      successor,
      restore,
    ]);
    await world.repository.retire([backupId], world.now());
    await world.sql.query('DELETE FROM clusters WHERE id = $1', [id]);
    await sweep();
    await passRunning(31 * DAY);
    await sweep();
    expect(await world.store.list(id)).toEqual([backupId]);
    await world.tools().archive.verify({ clusterId: id, id: backupId }, await world.keys.load(id));
    await world.sql.query('UPDATE clusters SET restore = NULL WHERE id = $1', [successor]);
    await sweep();
    expect(await world.store.list(id)).toEqual([]);
  });

  test('is kept for thirty days after its cluster is deleted, then removed with its key', async () => {
    const [id = ''] = await world.addClusters('gone', 1);
    await backUp(id, world.tools());
    await world.sql.query('DELETE FROM clusters WHERE id = $1', [id]);
    await sweep();
    await passRunning(29 * DAY);
    await sweep();
    expect([await world.faults(id), (await world.store.list(id)).length]).toEqual([[], 1]);
    await passRunning(2 * DAY);
    await sweep();
    expect(await world.store.list(id)).toEqual([]);
    await expect(world.keys.load(id)).rejects.toThrow('the backup encryption key was destroyed');
    expect(await one('SELECT id AS it FROM etcd_backups WHERE cluster_id = $1', id)).toBeUndefined();
  });

  test.each([
    ['this release', 'SELECT $1::uuid'],
    ['0.4.0', 'UPDATE backup_schedules SET retention_seen_at = NULL WHERE cluster_id = $1'],
  ])(
    'of a cluster that %s deleted outlasts steps of the clock, and then expires',
    async (release, asStored) => {
      const [id = ''] = await world.addClusters(`stepped-${release.length}`, 1);
      await backUp(id, world.tools());
      await world.sql.query('DELETE FROM clusters WHERE id = $1', [id]);
      await sweep();
      await world.sql.query(asStored, [id]);
      for (const days of [61, 400]) {
        world.pass(days * DAY);
        await sweep();
        expect([await world.faults(id), (await world.store.list(id)).length]).toEqual([[], 1]);
      }
      await passRunning(31 * DAY);
      await sweep();
      expect(await world.store.list(id)).toEqual([]);
    },
  );

  test('that was never recorded is also removed after its cluster is deleted', async () => {
    const [id = ''] = await world.addClusters('unlisted', 1);
    const away = () => Promise.reject(new Error('the database is away'));
    const repository = Object.assign(Object.create(world.repository) as BackupScheduleRepository, {
      succeed: away,
      fail: away,
    });
    await expect(backUp(id, { ...world.tools(), repository })).rejects.toThrow('the database is away');
    await world.sql.query('DELETE FROM clusters WHERE id = $1', [id]);
    await sweep();
    expect(await world.store.list(id)).toHaveLength(1);
    await passRunning(31 * DAY);
    const locked = { delete: () => Promise.reject(new Error('it is locked')) };
    await sweep(Object.assign(Object.create(world.store) as BackupStore, locked));
    world.pass(HOUR);
    await sweep();
    expect(await world.store.list(id)).toEqual([]);
    expect(
      await one('SELECT cluster_id AS it FROM backup_schedules WHERE cluster_id = $1', id),
    ).toBeUndefined();
  });
});

test('records whether its control plane is managed', async () => {
  const [hosted = '', own = ''] = await world.addClusters('two-kinds', 2);
  await world.sql.query(`UPDATE machine_sets SET source_kind = 'machines' WHERE cluster_id = $1`, [own]);
  const managed = async (clusterId: string): Promise<unknown> => {
    await backUp(clusterId, world.tools());
    const { rows } = await world.sql.query('SELECT managed FROM etcd_backups WHERE cluster_id = $1', [
      clusterId,
    ]);
    return rows;
  };
  expect([await managed(hosted), await managed(own)]).toEqual([[{ managed: true }], [{ managed: false }]]);
});
