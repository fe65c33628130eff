/** Replicas of the link role on one database, with a clock that the test moves and a network that it cuts. */
import fc from 'fast-check';
import { LINK_LEASE_MS, TAKEOVER_MS } from '../../src/domain/link/link-lease';
import { LinkReplicaRepository } from '../../src/modules/link/link-replica.repository';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { LinkElection } from '../../src/modules/link/link-election';
import { newId } from '../../src/platform/ids';
import { createTestApi, type TestApi } from '../support/api';

let api: TestApi;
let stored: LinkReplicaRepository;
let clock: number;
let replicas: Replica[];

class Replica {
  isFrozen = false;
  reachesDatabase = true;
  reachesOthers = true;
  readonly election: LinkElection;

  constructor(readonly address: string) {
    const reach = <T>(query: () => Promise<T>) =>
      this.reachesDatabase ? query() : Promise.reject(new Error('down'));
    this.election = new LinkElection({
      self: { id: newId(), address },
      replicas: {
        heartbeat: (self) => reach(() => stored.heartbeat(self)),
        takeOver: (id, holder) => reach(() => stored.takeOver(id, holder)),
        remove: (id) => reach(() => stored.remove(id)),
      },
      ask: async (at) => {
        const other = replicas.find((one) => one.address === at && !one.isFrozen && one.reachesOthers);
        return this.reachesOthers ? other?.election.state : undefined;
      },
      now: () => clock,
    });
    replicas.push(this);
  }
}

const active = () =>
  replicas.filter(({ election }) => election.state === 'active').map(({ address }) => address);

/** Fails as soon as two replicas are active. */
async function pass(ms: number): Promise<string[]> {
  for (const end = clock + ms; clock < end; clock += 1_000) {
    for (const { election } of replicas.filter(({ isFrozen }) => !isFrozen)) {
      await election.tick();
      expect(active().length).toBeLessThan(2);
    }
  }
  return active();
}

async function startPair(): Promise<[Replica, Replica]> {
  const pair: [Replica, Replica] = [new Replica('a'), new Replica('b')];
  expect(await pass(2_000)).toEqual(['a']);
  return pair;
}

beforeAll(async () => {
  api = await createTestApi();
  stored = new LinkReplicaRepository(api.app.get(SystemPrisma));
});
beforeEach(async () => {
  clock = 0;
  replicas = [];
  await api.sql.query('DELETE FROM link_replicas');
});
afterAll(() => api.close());

test('of five replicas that start together, one is active', async () => {
  await Promise.all(['a', 'b', 'c', 'd', 'e'].map((name) => new Replica(name).election.tick()));
  expect(await pass(2 * TAKEOVER_MS)).toHaveLength(1);
  expect(await stored.countRunning()).toEqual({ active: 1, standby: 4 });
});

test('a frozen holder is replaced after its lease has run out, and wakes as a standby', async () => {
  const [a] = await startPair();
  a.isFrozen = true;
  expect(await pass(LINK_LEASE_MS)).toEqual([]);
  expect(await pass(TAKEOVER_MS - LINK_LEASE_MS + 1_000)).toEqual(['b']);
  a.isFrozen = false;
  expect(await pass(2 * TAKEOVER_MS)).toEqual(['b']);
  expect(a.election.isHolder).toBe(false);
});

test('a holder that resigns is replaced at the next heartbeat', async () => {
  const [a] = await startPair();
  await a.election.resign();
  a.isFrozen = true;
  expect(await pass(1_000)).toEqual(['b']);
});

test('the holder serves through a database outage, and after it', async () => {
  const [a, b] = await startPair();
  a.reachesDatabase = b.reachesDatabase = false;
  expect(await pass(600_000)).toEqual(['a']);
  b.reachesDatabase = true;
  expect(await pass(3_000)).toEqual(['a']);
  a.reachesDatabase = true;
  expect(await pass(2 * TAKEOVER_MS)).toEqual(['a']);
});

test.each([true, false])(
  'a holder that alone loses the database (reaches the standby: %s) is replaced',
  async (reaches) => {
    const [a] = await startPair();
    Object.assign(a, { reachesDatabase: false, reachesOthers: reaches });
    expect(await pass(TAKEOVER_MS + 2_000)).toEqual(['b']);
  },
);

test('a replica that starts while the only other serves without the database stays a standby', async () => {
  const a = new Replica('a');
  await pass(1_000);
  a.reachesDatabase = false;
  new Replica('b');
  expect(await pass(3 * TAKEOVER_MS)).toEqual(['a']);
});

test('three replicas that freeze and lose connections at random are never active together, and elect one when the faults end', async () => {
  await startPair();
  new Replica('c');
  await pass(2_000);
  const fault = fc.record({
    isFrozen: fc.boolean(),
    reachesDatabase: fc.boolean(),
    reachesOthers: fc.boolean(),
  });
  const round = fc.record({ faults: fc.tuple(fault, fault, fault), seconds: fc.nat(15) });
  for (const { faults, seconds } of fc.sample(round, { seed: 7, numRuns: 40 })) {
    replicas.forEach((one, index) => Object.assign(one, faults[index]));
    await pass(1_000 * seconds);
    // A holder knows only the replicas that it has seen in the database.
    replicas.forEach((one) => Object.assign(one, { isFrozen: false, reachesDatabase: true }));
    await pass(2_000);
  }
  expect(await pass(TAKEOVER_MS + 2_000)).toHaveLength(1);
});
