import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from 'pg';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { until } from '../support/simulated-cloud';

test('an active worker reconciles nothing after a rollback to 0.9.0, and goes on when that has stopped', async () => {
  const world = await ClusterFixture.start();
  const oldWorker = new Client({
    connectionString: world.env['DATABASE_SYSTEM_URL'],
    application_name: 'quorate-leader release 0.9.0',
  });
  const isOnStandby = async (): Promise<boolean> =>
    (
      await world.sql.query(
        `SELECT FROM pg_stat_activity WHERE datname = current_database() AND application_name LIKE 'quorate-passive%'`,
      )
    ).rowCount === 1;
  try {
    await oldWorker.connect();
    await until('the worker gives way', isOnStandby, LIMIT_MS);
    const id = await world.create('shop', 'xs', 1);
    await sleep(3_000);
    expect((await world.sql.query('SELECT type FROM step_journal')).rows).toEqual([]);
    await oldWorker.end();
    await until('the cluster is ready', async () => (await world.state(id)) === 'Ready', LIMIT_MS);
  } finally {
    await oldWorker.end();
    await world.stop();
  }
});
