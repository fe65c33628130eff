/** Quorate's promotion of learners, on a real etcd. */
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

let world: ClusterFixture;
beforeAll(async () => {
  world = await ClusterFixture.start({}, 'real');
}, LIMIT_MS);
afterAll(() => world.stop(), LIMIT_MS);

test(
  'a new control plane of three becomes Ready although Talos promotes no learner',
  async () => {
    world.cloud.promotionDelayMs = Infinity;
    const id = await world.create('promoted', 'm', 3);
    await eventually('it is Ready', async () => (await world.state(id)) === 'Ready', LIMIT_MS);
    const { rows } = await world.sql.query(
      `SELECT facts #> '{etcd,isLearner}' AS learner FROM machines WHERE cluster_id = $1`,
      [id],
    );
    expect(rows).toEqual([{ learner: false }, { learner: false }, { learner: false }]);
  },
  2 * LIMIT_MS,
);
