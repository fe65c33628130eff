import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

let world: ClusterFixture;
beforeAll(async () => {
  world = await ClusterFixture.start({ DATABASE_POOL: '1' });
}, LIMIT_MS);
afterAll(() => world.stop(), LIMIT_MS);

test(
  'with DATABASE_POOL=1, a worker takes jobs from the queue and requests a machine for a new cluster',
  async () => {
    const id = await world.create('demo', 'xs', 1);
    await eventually(
      'the cluster has a machine',
      async () => (await world.machines(id)).length > 0,
      LIMIT_MS,
    );
    expect(await world.machines(id)).toHaveLength(1);
  },
  LIMIT_MS,
);
