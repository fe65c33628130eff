/** The renewal of old control planes, through the Talos API of simulated machines. */
import { DAY_MS } from '../../src/domain/shared/units';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

let world: ClusterFixture;
beforeAll(async () => {
  world = await ClusterFixture.start();
}, LIMIT_MS);
afterAll(() => world.stop(), LIMIT_MS);
jest.setTimeout(4 * LIMIT_MS);

async function succeeds(id: string, kind: string): Promise<void> {
  const hasEnded = async (): Promise<boolean> =>
    ['Succeeded', 'Failed'].includes((await world.operation(id, kind)) ?? '');
  await eventually(`the ${kind} ends`, hasEnded, 2 * LIMIT_MS);
  expect(await world.operation(id, kind)).toBe('Succeeded');
}

async function countStale(id: string): Promise<number> {
  const text = `SELECT FROM machines WHERE cluster_id = $1 AND facts -> 'podStatusesStale' = 'true'`;
  return (await world.sql.query(text, [id])).rows.length;
}

test('three members that have run for 400 days are announced, and reboot in turn before a patch', async () => {
  const id = await world.create('old', 'm', 3, 3600);
  await succeeds(id, 'create');
  (await world.machines(id)).forEach((hostname) => world.cloud.age(hostname, 400 * DAY_MS));
  const isNoticed = async (): Promise<boolean> => {
    await world.hint(id);
    const isAnnounced = (await world.events(id, 'MaintenancePlanned')).length > 0;
    return isAnnounced && (await countStale(id)) === 3 && (await world.state(id)) === 'Ready';
  };
  await eventually('the stale statuses are noticed', isNoticed, LIMIT_MS);
  expect(await world.disruptions(id)).not.toContain('RebootForRenewal');

  await world.patch(id, 'cluster: {scheduler: {extraArgs: {v: "3"}}}');
  await world.sql.query(
    'UPDATE clusters SET requested_changes = requested_changes + 1, changes_requested_at = now() WHERE id = $1',
    [id],
  );
  await world.operate(id, 'update');
  await succeeds(id, 'update');

  const steps = (await world.disruptions(id)).filter((type) => /RebootForRenewal|ApplyConfig/.test(type));
  expect(steps.slice(-6)).toEqual([...Array(3).fill('RebootForRenewal'), ...Array(3).fill('ApplyConfig')]);
  expect(await countStale(id)).toBe(0);
});
