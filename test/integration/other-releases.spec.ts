/** How a worker finds other releases and gives way to them. A plain session stands for the other release's process. */
import { Client } from 'pg';
import { OtherReleases, RELEASE_SUFFIX, WORKER_SESSIONS } from '../../src/database/other-releases';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { budgetName } from '../../src/infrastructure/prisma/connection-budget';
import { ReconcileLeader } from '../../src/infrastructure/prisma/reconcile/reconcile-leader';
import { WorkerStandby } from '../../src/infrastructure/prisma/reconcile/worker-standby';
import type { Config } from '../../src/platform/config/config';
import { createReconcileFixture, eventually, silent } from '../support/reconcile-fixture';

const LATER_WORKER = 'quorate-active release 99.0.0';

let world: Awaited<ReturnType<typeof createReconcileFixture>>;
let others: OtherReleases;
const closers: (() => Promise<unknown>)[] = [];

beforeAll(async () => {
  world = await createReconcileFixture();
  const prisma = new SystemPrisma({ url: world.database.systemUrl, poolSize: 2 });
  world.onClose(() => prisma.$disconnect());
  others = new OtherReleases(prisma);
});
afterEach(async () => {
  for (const close of closers.splice(0)) {
    await close();
  }
  await eventually('only this release runs', async () => !(await others.areRunning()));
  await eventually('no worker runs', async () => (await ownSessions()).length === 0);
});
afterAll(() => world.close());

async function connect(name: string): Promise<Client> {
  const session = new Client({ connectionString: world.database.systemUrl, application_name: name });
  await session.connect();
  closers.push(() => session.end());
  return session;
}

const OWN_SESSIONS =
  'FROM pg_stat_activity WHERE datname = current_database() AND application_name = ANY($1)';

async function ownSessions(): Promise<string[]> {
  const names = [Object.values(WORKER_SESSIONS)];
  const rows = await world.sql<{ name: string }>(`SELECT application_name AS name ${OWN_SESSIONS}`, names);
  return rows.map(({ name }) => name);
}

interface Worker {
  /** Each `start` and `pause` of its reconciles, with the name that its session had then. */
  readonly calls: string[][];
  /** The results of its checks for an active worker of another release. */
  readonly checks: boolean[];
}

/** @param afterCheck runs between each check and its consequence, with the number of that check. */
async function startWorker(afterCheck?: (count: number) => Promise<unknown> | false): Promise<Worker> {
  const worker: Worker = { calls: [], checks: [] };
  const options = { url: world.database.systemUrl, log: silent, retryMs: 10 };
  const leader = new ReconcileLeader(options, { lead: () => () => undefined });
  const haveActiveWorker = async (): Promise<boolean> => {
    const found = await others.haveActiveWorker();
    await afterCheck?.(worker.checks.length + 1);
    worker.checks.push(found);
    return found;
  };
  const note = (call: string) => async (): Promise<void> => {
    worker.calls.push([call, ...(await ownSessions())]);
  };
  const standby = new WorkerStandby({ haveActiveWorker }, leader, silent, 5);
  closers.unshift(() => standby.stop().then(() => leader.stop()));
  await leader.start();
  await standby.start({ start: note('start'), pause: note('pause') });
  return worker;
}

const STARTED = ['start', WORKER_SESSIONS.active];
/** The session keeps the active name until the reconciles have ended. */
const PAUSED = ['pause', WORKER_SESSIONS.active];

const hasOnly = (name: string): Promise<unknown> =>
  eventually(name, async () => (await ownSessions()).join() === name);

const checksAgain = ({ checks }: Worker, before = checks.length): Promise<unknown> =>
  eventually('it has checked again', () => checks.length > before + 6);

test.each([
  ['a process of 0.9.0', 'quorate 0123abcd max 23 release 0.9.0', true, false],
  ['a worker of 0.9.0 on standby', 'quorate-standby release 0.9.0', true, false],
  ['a process of a later release', 'quorate-server 0123abcd max 23 release 99.0.0', true, false],
  ['a worker of 0.9.0', 'quorate-leader release 0.9.0', true, true],
  ['an active worker of a later release', LATER_WORKER, true, true],
  ["a later release's worker on standby", 'quorate-passive release 99.0.0', true, false],
  ['another process of this release', `quorate-server 0123abcd max 23${RELEASE_SUFFIX}`, false, false],
  ['a worker of this release', WORKER_SESSIONS.active, false, false],
  ['another program', 'psql', false, false],
])('%s (%s) counts as another release: %s, and as its active worker: %s', async (_, name, runs, isActive) => {
  await connect(name);
  expect([await others.areRunning(), await others.haveActiveWorker()]).toEqual([runs, isActive]);
});

test('release 0.9.0 recognizes no session of this one, or it would issue kubeconfigs that cannot be revoked', () => {
  const seenByPrevious = /^quorate( [0-9a-f]{8} |-leader|-standby)/;
  const config = { values: { DATABASE_POOL: 10 }, has: () => true } as unknown as Config;
  const names = [budgetName(config), ...Object.values(WORKER_SESSIONS)];
  expect(names.filter((name) => seenByPrevious.test(name))).toEqual([]);
});

test('a worker that finds no other release starts to reconcile at once', async () => {
  expect((await startWorker()).calls).toEqual([STARTED]);
});

test('a worker starts on standby, and takes over after five checks in a row without the other release', async () => {
  let other = await connect('quorate-leader release 0.9.0');
  const gone = (): Promise<unknown> =>
    eventually('it is gone', async () => !(await others.haveActiveWorker()));
  let beforeLastCheck: string[] = [];
  // The other worker loses its session for four checks, reconnects, and then stops.
  const worker = await startWorker(async (count) => {
    if (count === 1 || count === 6) {
      await other.end().then(gone);
    } else if (count === 5) {
      other = await connect('quorate-leader release 0.9.0');
    } else if (count === 11) {
      beforeLastCheck = await ownSessions();
    }
  });

  await eventually('it takes over', () => worker.calls.length > 0);

  expect(worker.checks.slice(0, 11).map(Number).join('')).toBe('10000100000');
  expect(beforeLastCheck).toEqual([WORKER_SESSIONS.standby]);
  expect(worker.calls).toEqual([STARTED]);
});

test('after a rollback, an active worker gets no lease, goes on standby, and returns when the other has stopped', async () => {
  const { key } = await world.cluster(await world.tenant());
  const worker = await startWorker();

  const other = await connect('quorate-leader release 0.9.0');
  expect(await world.leases.acquire(key, 'new', 30_000)).toEqual({ is: 'busy' });
  await hasOnly(WORKER_SESSIONS.standby);
  await other.end();
  await eventually('it returns', () => worker.calls.length === 3);

  expect(worker.calls).toEqual([STARTED, PAUSED, STARTED]);
  expect(await world.leases.acquire(key, 'new', 30_000)).toMatchObject({ is: 'acquired' });
});

test('a worker gives way if another release took over just after its check', async () => {
  const worker = await startWorker((count) => count === 1 && connect(LATER_WORKER));
  await hasOnly(WORKER_SESSIONS.standby);
  expect(worker.calls).toEqual([STARTED, PAUSED]);
});

test('an active worker that loses its session reconnects as active, and does not pause', async () => {
  const worker = await startWorker();
  await world.sql(`SELECT pg_terminate_backend(pid, 10000) ${OWN_SESSIONS}`, [
    Object.values(WORKER_SESSIONS),
  ]);
  await hasOnly(WORKER_SESSIONS.active);
  await checksAgain(worker);
  expect(worker.calls).toEqual([STARTED]);
});

test('a worker whose checks fail stays on standby', async () => {
  const worker = await startWorker(() => Promise.reject(new Error('no database')));
  expect([worker.calls, await ownSessions()]).toEqual([[], [WORKER_SESSIONS.standby]]);
});

test('a worker waits, and so skips the jobs of the active release, until it has confirmed that the other is gone', async () => {
  const waits: boolean[] = [];
  const haveActiveWorker = async (): Promise<boolean> => waits.push(standby.isWaiting) === 1;
  const nothing = (): Promise<void> => Promise.resolve();
  const standby = new WorkerStandby({ haveActiveWorker }, { rename: nothing }, silent, 5);
  closers.unshift(() => standby.stop());
  await standby.start({ start: nothing, pause: nothing });
  await eventually('it has checked again', () => waits.length >= 7);
  expect(waits.slice(0, 7)).toEqual([false, true, true, true, true, true, false]);
});
