/** Tests the errors that callers get when the database is unavailable, with the real driver. */
import { connect, createServer, type AddressInfo, Socket } from 'node:net';
import { Client } from 'pg';
import { AppPrisma, SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { clientOf, PrismaTenantUnitOfWork } from '../../src/database/prisma/prisma-tenant-unit-of-work';
import { SignInRepository } from '../../src/modules/identity/sign-in.repository';
import { TokenLookupRepository } from '../../src/modules/access/token-lookup.repository';
import { ReconcileLeader } from '../../src/infrastructure/prisma/reconcile/reconcile-leader';
import { ReconcilePool } from '../../src/infrastructure/prisma/reconcile/reconcile-pool';
import { createTestDatabase, type TestDatabase } from '../support/database';
import { eventually, silent } from '../support/reconcile-fixture';

const NOBODY = '00000000-0000-0000-0000-000000000000';
const UNAVAILABLE = { kind: 'unavailable', code: 'UNAVAILABLE' };

let database: TestDatabase;
let prisma: AppPrisma;
beforeAll(async () => {
  database = await createTestDatabase();
  prisma = new AppPrisma({ url: database.appUrl, poolSize: 1 });
});
afterAll(async () => {
  await prisma.$disconnect();
  await database.drop();
});

const failWith = (sqlState: string): Promise<unknown> =>
  new PrismaTenantUnitOfWork(prisma).run(NOBODY, (tx) =>
    clientOf(tx).$executeRawUnsafe(`DO $$ BEGIN RAISE 'x' USING ERRCODE = '${sqlState}'; END $$`),
  );

test.each([
  ['a deadlock', '40P01'],
  ['a serialization failure', '40001'],
  ['a server shutdown', '57P01'],
])('%s is reported as unavailable', async (_, sqlState) => {
  await expect(failWith(sqlState)).rejects.toMatchObject(UNAVAILABLE);
});

test('another SQL error is passed on unchanged', async () => {
  await expect(failWith('22012')).rejects.toMatchObject({ code: 'P2010' });
});

test('a connection lost during a statement is reported as unavailable', async () => {
  const ended = new PrismaTenantUnitOfWork(prisma).run(
    NOBODY,
    (tx) => clientOf(tx).$queryRaw`SELECT pg_terminate_backend(pg_backend_pid())`,
  );
  await expect(ended).rejects.toMatchObject(UNAVAILABLE);
});

test('transactions have an idle timeout of 30 seconds', async () => {
  const limit = await new PrismaTenantUnitOfWork(prisma).run(
    NOBODY,
    (tx) => clientOf(tx).$queryRaw`SELECT current_setting('idle_in_transaction_session_timeout') AS value`,
  );
  expect(limit).toEqual([{ value: '30s' }]);
});

test('reports a database outage on reads, authentication and login', async () => {
  const nowhere = { url: 'postgresql://nobody:x@127.0.0.1:1/none', poolSize: 1 };
  const app = new AppPrisma(nowhere);
  const system = new SystemPrisma(nowhere);
  const work = new PrismaTenantUnitOfWork(app);
  await expect(work.run(NOBODY, (tx) => clientOf(tx).tenant.count())).rejects.toMatchObject(UNAVAILABLE);
  const tokens = new TokenLookupRepository(system, { confirm: async () => {} });
  await expect(tokens.findById(NOBODY, { openedAt: 0 })).rejects.toMatchObject(UNAVAILABLE);
  const person = {
    issuer: 'staff',
    sub: '1',
    address: null,
    subIsAddress: false,
    groups: [],
    groupsClaim: 'groups',
  };
  const roles = new SignInRepository(system).offered(person, 'platform');
  await expect(roles).rejects.toMatchObject(UNAVAILABLE);
  await Promise.all([app.$disconnect(), system.$disconnect()]);
});

/** A database proxy whose open connections can be made to hang. New connections still work. */
async function quietWay(login: string) {
  const url = new URL(login);
  const { hostname: host, port } = url;
  const sockets: Socket[] = [];
  const way = createServer((socket) => {
    const server = connect({ host, port: Number(port) });
    sockets.push(socket.pipe(server), server.pipe(socket));
    [socket, server].forEach((one) => one.on('error', () => undefined));
  });
  await new Promise<void>((resolve) => way.listen(0, '127.0.0.1', resolve));
  url.host = `127.0.0.1:${(way.address() as AddressInfo).port}`;
  return {
    url: url.href,
    fallSilent: () => sockets.forEach((socket) => socket.unpipe().pause()),
    disconnect: () => sockets.forEach((socket) => socket.destroy()),
    close: () => {
      sockets.forEach((socket) => socket.destroy());
      way.close();
    },
  };
}

/** No test waits this long. Each shortens the limit once the host is silent, so that it ends no slow connection. */
const SILENCE_MS = 654_320;

/** The sockets on which `open` sets that limit. */
async function socketsWithLimit(open: () => Promise<unknown>): Promise<Socket[]> {
  const timeouts = jest.spyOn(Socket.prototype, 'setTimeout');
  try {
    await open();
    const { contexts, calls } = timeouts.mock;
    return (contexts as Socket[]).filter((_, at) => calls[at]?.[0] === SILENCE_MS);
  } finally {
    timeouts.mockRestore();
  }
}

test('connections to an unresponsive database host time out and are replaced', async () => {
  const { url, fallSilent, close } = await quietWay(database.appUrl);
  const options = { url, poolSize: 1, silenceMs: SILENCE_MS };
  const requests = new AppPrisma(options);
  const workers = new ReconcilePool(options);
  const ask = {
    requests: () => new PrismaTenantUnitOfWork(requests).run(NOBODY, (tx) => clientOf(tx).tenant.count()),
    workers: () => workers.query('SELECT'),
  };
  const watched = await socketsWithLimit(() => Promise.all([ask.requests(), ask.workers()]));
  expect(watched).toHaveLength(2);
  const sent = watched.map(({ bytesWritten }) => bytesWritten);
  fallSilent();
  const unanswered = [ask.requests(), ask.workers()];
  await eventually('both have asked', () => watched.every((one, at) => one.bytesWritten !== sent[at]));
  watched.forEach((socket) => socket.setTimeout(1));
  await Promise.all([
    expect(unanswered[0]).rejects.toMatchObject(UNAVAILABLE),
    expect(unanswered[1]).rejects.toThrow('the database is not responding'),
  ]);
  await Promise.all([ask.requests(), ask.workers()]);
  await Promise.all([requests.$disconnect(), workers.end()]);
  close();
});

test('a leader whose connection stops responding steps down, and a leader is elected again', async () => {
  const { url, fallSilent, disconnect, close } = await quietWay(database.systemUrl);
  const options = { url, log: silent, retryMs: 50, silentMs: SILENCE_MS / 2 };
  const [leader, follower] = [0, 1].map(() => new ReconcileLeader(options, { lead: keepBusy }));
  const watched = await socketsWithLimit(async () => {
    await leader?.start();
    await follower?.start();
  });
  expect([leader?.leads, follower?.leads]).toEqual([true, false]);
  fallSilent();
  watched.forEach((socket) => socket.setTimeout(1));
  await eventually('the old leader knows', () => leader?.leads === false);
  // PostgreSQL ends an idle session, as outbox-relay.spec.ts shows.
  disconnect();
  await eventually('there is one again', () => leader?.leads !== follower?.leads);
  await Promise.all([leader?.stop(), follower?.stop()]);
  close();
});

test('a replica whose session ends as it is granted the lock does not lead', async () => {
  // A process that has stalled reads the answer and the session's end together.
  const query = jest.spyOn(Client.prototype, 'query').mockImplementationOnce(function (this: Client) {
    this.emit('error', new Error('terminating connection due to idle-session timeout'));
    return Promise.resolve({ rows: [{ mine: true }] }) as never;
  });
  const lead = jest.fn(() => () => undefined);
  const replica = new ReconcileLeader({ url: database.systemUrl, log: silent }, { lead });
  await replica.start();
  query.mockRestore();
  await replica.stop();
  expect(lead).not.toHaveBeenCalled();
});

/** As the relay: what it says keeps its session, and an answer that does not come is waited for. */
function keepBusy(session: Client): () => void {
  let isOver = false;
  const speak = (): void => {
    session.query('SELECT pg_sleep(0.05)').then(
      () => isOver || speak(),
      () => undefined,
    );
  };
  speak();
  return () => (isOver = true);
}
