import { Queue } from 'bullmq';
import { connectQueues } from '../../src/infrastructure/bullmq/queue-connection';
import { connectAdmin, createTestDatabase } from '../support/database';

test("the PostgreSQL queue connects and takes a job beside pg_dump's locks", async () => {
  const database = await createTestDatabase();
  const connect = () => connectQueues({ queueUrl: undefined, systemUrl: database.systemUrl, poolSize: 2 });
  const dump = await connectAdmin(database);
  try {
    await (await connect()).close();
    // A wait for a lock then fails the test at once.
    await dump.query(`ALTER DATABASE ${dump.database} SET lock_timeout = 1`);
    const { rows } = await dump.query(
      `SELECT string_agg('bullmq.' || tablename, ', ') AS tables FROM pg_tables WHERE schemaname = 'bullmq'`,
    );
    await dump.query(`BEGIN; LOCK ${rows[0].tables} IN ACCESS SHARE MODE`);
    const connection = await connect();
    const queue = new Queue('test', { connection: connection.producer }, connection.backend);
    await queue.add('job', {});
    expect(await queue.getWaitingCount()).toBe(1);
    await queue.close();
    await connection.close();
  } finally {
    await dump.end();
    await database.drop();
  }
});
