import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from 'pg';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { until } from '../support/simulated-cloud';

test('a worker reconciles nothing until the workers of the previous release have stopped', async () => {
  const world = await ClusterFixture.start();
  const oldWorker = new Client({
    connectionString: world.env['DATABASE_SYSTEM_URL'],
    // The name that release 0.6.0 uses.
    application_name: 'quorate-leader-6',
  });
  try {
    await oldWorker.connect();
    await world.restartWorker();
    const id = await world.create('shop', 'xs', 1);
    await sleep(3_000);
    // A worker on standby can be stopped.
    await world.restartWorker();
    expect((await world.sql.query('SELECT type FROM step_journal')).rows).toEqual([]);
    await oldWorker.end();
    await until('the cluster is ready', async () => (await world.state(id)) === 'Ready', LIMIT_MS);
  } finally {
    await oldWorker.end();
    await world.stop();
  }
});
