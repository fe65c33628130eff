import { EventEmitter } from 'node:events';
import timers from 'node:timers/promises';
import { useIdleClock } from '../../../test/support/idle-clock';
import type { TokenStanding } from '../../domain/access/kubeconfig-grant';
import { AccessChecks } from './access-checks';
import type { AccessRepository, Standings, WantedStandings } from './access.repository';
import type { Claim } from './known-standings';

useIdleClock();

const HOST = 'shop.test';
const VALID: TokenStanding = {
  expiresAt: null,
  secrets: { secretId: 's', since: null, former: null },
  browserSessions: [],
};

class FakeDatabase implements AccessRepository {
  readonly tokens = new Map<string, TokenStanding>();
  readonly queries: WantedStandings[] = [];
  delayMs = 0;
  isDown = false;

  async read(wanted: WantedStandings): Promise<Standings> {
    this.queries.push(wanted);
    const tokens = new Map(this.tokens);
    if (this.isDown) {
      throw new Error('the database is down');
    }
    if (this.delayMs > 0) {
      await timers.setTimeout(this.delayMs);
    }
    return { tokens, clusters: new Map([[HOST, { id: 'c', isDeleting: false, secretsRevision: 0 }]]) };
  }

  trustedCas = (): Promise<string> => Promise.resolve('pem');
}

class FakeConnection extends EventEmitter {
  isOpen = true;
  hasIdentity = false;

  destroy(): void {
    this.isOpen = false;
    this.emit('close');
  }
}

let database: FakeDatabase;
let checks: AccessChecks;
let warnings: string[];

beforeEach(async () => {
  database = new FakeDatabase();
  warnings = [];
  checks = new AccessChecks(database, { caPem: () => Promise.resolve('pem') }, (text) => warnings.push(text));
  await checks.start();
});
afterEach(() => checks.stop());

function issue(tokenId: string, endsAt?: number): Claim {
  database.tokens.set(tokenId, VALID);
  const grant = { clusterId: 'c', tokenId, secretId: 's', ...(endsAt !== undefined && { endsAt }) };
  return { grant, issuedAt: performance.now() };
}

async function connect(claim: Claim): Promise<FakeConnection> {
  const connection = new FakeConnection();
  await checks.refresh({ endpointHost: HOST, claim });
  connection.hasIdentity = checks.admit(connection, HOST, claim);
  return connection;
}

test('5,000 connections of as many tokens cost one query to open, and one a second to check', async () => {
  database.queries.length = 0;
  const connections = await Promise.all(Array.from({ length: 5_000 }, (_, n) => connect(issue(`t${n}`))));
  expect(database.queries).toHaveLength(1);
  database.tokens.delete('t7');
  await timers.setTimeout(1_500);
  expect(connections.flatMap(({ isOpen }, n) => (isOpen ? [] : [n]))).toEqual([7]);
  await timers.setTimeout(2_000);
  expect(database.queries.map(({ tokenIds }) => tokenIds.length)).toEqual([5_000, 5_000, 4_999, 4_999]);
});

test('a new connection is refused at once after a revocation', async () => {
  const claim = issue('revoked');
  expect((await connect(claim)).hasIdentity).toBe(true);
  database.tokens.delete('revoked');
  expect((await connect(claim)).hasIdentity).toBe(false);
});

test('an outage revives no token that was revoked 11 seconds earlier, although no connection has used it', async () => {
  const valid = issue('valid');
  const revoked = issue('revoked');
  database.tokens.delete('revoked');
  await timers.setTimeout(11_000);
  database.isDown = true;
  expect([await connect(valid), await connect(revoked)]).toMatchObject([
    { hasIdentity: true },
    { hasIdentity: false },
  ]);
  expect(warnings).toHaveLength(1);
});

test("during an outage, a token's expiry closes its connection", async () => {
  await timers.setTimeout(10);
  database.isDown = true;
  const connection = await connect(issue('short', Date.now() + 2_000));
  expect(connection.hasIdentity).toBe(true);
  await timers.setTimeout(3_500);
  expect(connection.isOpen).toBe(false);
});

test('a connection outlasts the end that its login had at first, if that login was renewed', async () => {
  const connection = await connect(issue('renewed', Date.now() + 2_000));
  await timers.setTimeout(3_500);
  expect(connection.isOpen).toBe(true);
});

test('only the first connection waits for a slow database, whose late answers still end access', async () => {
  await timers.setTimeout(10);
  const claim = issue('slow');
  database.delayMs = 1_500;
  await connect(claim);
  const before = performance.now();
  const connection = await connect(claim);
  expect([connection.hasIdentity, performance.now() - before]).toEqual([true, 0]);
  database.tokens.delete('slow');
  await timers.setTimeout(5_000);
  expect(connection.isOpen).toBe(false);
});

test('a late answer does not undo a newer revocation', async () => {
  const claim = issue('raced');
  await timers.setTimeout(9_900);
  database.delayMs = 500;
  await timers.setTimeout(200);
  expect(database.queries.at(-1)).toMatchObject({ all: true });
  database.delayMs = 0;
  database.tokens.delete('raced');
  await connect(claim);
  database.isDown = true;
  await timers.setTimeout(1_000);
  expect((await connect(claim)).hasIdentity).toBe(false);
});

test('a refused connection is closed once its token is valid again, so that the client reconnects', async () => {
  const claim = issue('suspended');
  database.tokens.delete('suspended');
  const connection = await connect(claim);
  await timers.setTimeout(1_500);
  expect(connection).toMatchObject({ hasIdentity: false, isOpen: true });
  database.tokens.set('suspended', VALID);
  await timers.setTimeout(1_500);
  expect(connection.isOpen).toBe(false);
});
