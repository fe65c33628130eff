/** Moves of a one-machine control plane with real etcd, while the two sites cannot reach each other. Quorate reaches both. */
import { setTimeout as sleep } from 'node:timers/promises';
import { newId } from '../../src/platform/ids';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

jest.setTimeout(3 * LIMIT_MS);

let world: ClusterFixture;
beforeAll(async () => {
  world = await ClusterFixture.start({}, 'real', { partitions: true });
});
afterEach(() => world.cloud.partition?.cutOff(undefined));
afterAll(() => world.stop());

const waitFor = <T>(what: string, check: () => Promise<T>) => eventually(what, check, LIMIT_MS);

async function ready(name: string): Promise<{ id: string; old: string }> {
  const id = await world.create(name, 'xs', 1, 3600);
  await waitFor('the cluster is ready', async () => (await world.state(id)) === 'Ready');
  return { id, old: (await world.machines(id))[0] ?? '' };
}

async function configuredAt(site: string): Promise<string> {
  const text = 'SELECT hostname FROM machines WHERE provider_id = $1 AND config_applied_at IS NOT NULL';
  return waitFor(
    'the new machine has its config',
    async () => (await world.sql.query(text, [site])).rows[0]?.hostname,
  );
}

/** Whether etcd acknowledged the write. */
async function write(machine: string, key: string): Promise<boolean> {
  try {
    await world.cloud.memberOf(machine).store.put(`/written/${key}`, key);
    return true;
  } catch {
    return false;
  }
}

test('a partition before a move halts it, and the only member keeps serving', async () => {
  const { id, old } = await ready('halted');
  const site = newId();
  world.cloud.partition?.cutOff(site);
  await world.move(id, site);
  await configuredAt(site);
  await sleep(3_000);
  expect(await world.cloud.memberOf(old).listMembers()).toHaveLength(1);
  await world.sql.query(
    `UPDATE machines SET config_applied_at = config_applied_at - interval '10 minutes' WHERE provider_id = $1`,
    [site],
  );
  await world.sql.query(
    `UPDATE clusters SET move = move || jsonb_build_object('since', now() - interval '10 minutes') WHERE id = $1`,
    [id],
  );
  await world.hint(id);
  await waitFor('the move halts', async () => (await world.moveState(id)).state === 'halted');
  expect((await world.moveState(id)).message).toContain('the sites must reach each other');
  await waitFor('the new machine is removed', async () => (await world.machines(id)).length === 1);
  await waitFor('the cluster is ready', async () => (await world.state(id)) === 'Ready');
  expect([await world.machines(id), await write(old, 'after-halt')]).toEqual([[old], true]);
});

test('a partition between two voters stops writes, removes neither, and loses no acknowledged write', async () => {
  const { id, old } = await ready('split');
  const setPause = async (pause: object | null): Promise<void> => {
    await world.sql.query('UPDATE clusters SET pause = $2 WHERE id = $1', [id, pause]);
    await world.hint(id);
  };
  // The pause keeps the old member until the partition has begun.
  world.cloud.promotionDelayMs = 3_000;
  const site = await world.move(id);
  const added = await configuredAt(site);
  await setPause({ by: 'test', at: new Date(), reason: 'test' });
  await waitFor('etcd has two voters', async () => {
    const members = await world.cloud.memberOf(old).listMembers();
    return members.filter(({ isLearner }) => !isLearner).length === 2;
  });
  expect([await write(old, 'old-before'), await write(added, 'new-before')]).toEqual([true, true]);

  world.cloud.partition?.cutOff(site);
  await setPause(null);
  expect(await Promise.all([write(old, 'old-during'), write(added, 'new-during')])).toEqual([false, false]);
  await waitFor('Quorate sees that neither member has a leader', async () => {
    const text = `SELECT FROM machines WHERE cluster_id = $1 AND facts #> '{etcd,leaderId}' IS NULL`;
    return (await world.sql.query(text, [id])).rowCount === 2;
  });
  await sleep(5_000);
  expect(await world.machines(id)).toEqual([old, added].sort());

  world.cloud.partition?.cutOff(undefined);
  await waitFor('the move is done', async () => (await world.moveState(id)).state === 'done');
  const { items } = await world.cloud.memberOf(added).store.list('/written/');
  expect(items.map(({ key }) => key)).toEqual(
    expect.arrayContaining(['/written/old-before', '/written/new-before']),
  );
  expect(await world.machines(id)).toEqual([added]);
});
