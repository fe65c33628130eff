/** Reconciles commit asynchronously. A crash or a synchronous failover may lose such a commit, and must hold nothing. */
import { chmodSync } from 'node:fs';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { migrate, setLogins, withClient } from '../../src/embedded/database/migrate';
import { startPostgres } from '../../src/embedded/database/postgres';
import { PgPlatformRecords } from '../../src/infrastructure/prisma/platform-backups/export-platform-records';
import { temporaryDirectory, until } from '../support/simulated-cloud';

jest.setTimeout(120_000);

test('while the synchronous standby is cut off, the journal gets no record of a change that the standby lacks', async () => {
  const { dir, remove } = temporaryDirectory();
  chmodSync(dir, 0o755);
  const postgres = await startPostgres({ dir: `${dir}/pg`, flags: ['-c', 'fsync=off'] });
  const sql = (text: string) => withClient(postgres.url(), (client) => client.query(text));
  const awaitStandby = async (name: string) => {
    await sql(`ALTER SYSTEM SET synchronous_standby_names = '${name}'`);
    await sql('SELECT pg_reload_conf()');
  };
  const url = Object.assign(new URL(postgres.url()), { username: 'quorate_system', password: 'system' }).href;
  const prisma = new SystemPrisma({ url, poolSize: 1 });
  try {
    await migrate(postgres.url(), { say: () => undefined });
    await setLogins(postgres.url(), { quorate_app: 'app', quorate_system: 'system' });
    await awaitStandby('absent');
    // The checkpointer applies the setting.
    await sql('CHECKPOINT');
    await sql(
      `SET synchronous_commit = off; INSERT INTO tenants (id, name, display_name, kind) VALUES (gen_random_uuid(), 'platform', 'Platform', 'platform')`,
    );

    let records = 0;
    const taken = new PgPlatformRecords(url, prisma).takeChanges(async () => void (records += 1));
    const waiting = `SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep'`;
    await until('a commit waits for the standby', async () => (await sql(waiting)).rowCount === 1);
    const whileCutOff = records;
    await awaitStandby('');
    await taken;
    expect([whileCutOff, records]).toEqual([0, 1]);
  } finally {
    await prisma.$disconnect();
    await postgres.stop();
    remove();
  }
});
