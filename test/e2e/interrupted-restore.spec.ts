/** `quorate-admin platform restore` for the installation of `npm start`, which sets the old database aside. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync } from 'node:fs';
import { ensureDatabase, withClient } from '../../src/embedded/database/migrate';
import { startPostgres } from '../../src/embedded/database/postgres';
import { loadSecrets } from '../../src/embedded/secrets';
import { temporaryDirectory, until } from '../support/simulated-cloud';

jest.setTimeout(120_000);

test('Ctrl-C during a restore puts the previous database back', async () => {
  const { dir, remove } = temporaryDirectory();
  chmodSync(dir, 0o755);
  const postgres = await startPostgres({ dir: `${dir}/pg`, id: loadSecrets(dir).installation });
  const databases = async () => {
    const query = `SELECT datname, oid FROM pg_database WHERE datname LIKE 'quorate%'`;
    return (await withClient(postgres.url(), (client) => client.query(query))).rows;
  };
  try {
    await ensureDatabase(postgres.url(), 'quorate');
    const before = await databases();
    const env = { ...process.env, QUORATE_DATA_DIR: dir };
    const admin = spawn(process.execPath, ['bin/quorate-admin.mjs', 'platform', 'restore'], { env });
    const exited = once(admin, 'exit');
    await until('the new database exists', async () => (await databases()).length === 2);
    admin.kill('SIGINT');
    expect([await exited, await databases()]).toEqual([[130, null], before]);
  } finally {
    await postgres.stop();
    remove();
  }
});
