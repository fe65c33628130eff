/** `quorate-admin` for an embedded installation. Starts its PostgreSQL if necessary. */
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { serverEnv } from './child-env';
import { lockDataDirectory, stopOrphans } from './data-directory';
import { isDrill, isSeeded } from './database/database-kind';
import { ensureDatabase, migrate, setLogins, withClient } from './database/migrate';
import { startPostgres, type Postgres } from './database/postgres';
import { log, logFailure, StartError } from './messages';
import { LOOPBACK } from './network';
import { distFile, findDataDirectory } from './paths';
import { readPorts } from './ports';
import { loadSecrets, type Secrets } from './secrets';

const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
const INTERRUPTED = 130;

const isRestore = (args: readonly string[]): boolean => args[0] === 'platform' && args[1] === 'restore';

const isHelp = (args: readonly string[]): boolean =>
  args.length === 0 || args[0] === 'help' || args.includes('--help') || args.includes('-h');

function spawnAdmin(args: readonly string[], env: NodeJS.ProcessEnv): number {
  const argv = ['--enable-source-maps', distFile('app/admin/main.js'), ...args];
  const { status, signal } = spawnSync(process.execPath, argv, { env, stdio: 'inherit' });
  return status ?? (signal === 'SIGINT' ? INTERRUPTED : 1);
}

/** Runs `work` on an empty database. The old one is renamed, and put back unless `work` returns 0. */
async function withNewDatabase(postgres: Postgres, secrets: Secrets, work: () => number): Promise<number> {
  const old = `quorate_until_${new Date().toISOString().replace(/\D/g, '').slice(0, 14)}`;
  await ensureDatabase(postgres.url(), 'quorate');
  await withClient(postgres.url(), (client) => client.query(`ALTER DATABASE quorate RENAME TO ${old}`));
  let status = 1;
  try {
    await ensureDatabase(postgres.url(), 'quorate');
    await migrate(postgres.url('quorate'));
    await setLogins(postgres.url('quorate'), secrets.passwords);
    status = work();
  } finally {
    if (status === 0) {
      log(`the previous database is kept as ${old}`);
    } else {
      await withClient(postgres.url(), async (client) => {
        await client.query('DROP DATABASE IF EXISTS quorate WITH (FORCE)');
        await client.query(`ALTER DATABASE ${old} RENAME TO quorate`);
      });
    }
  }
  return status;
}

/** The restore replaces such a database in place, because it must first read its last revocations. */
const hasLostChanges = (url: string): Promise<boolean> =>
  withClient(url, (client) => client.query('SELECT FROM journal_check WHERE loss IS NOT NULL')).then(
    ({ rowCount }) => rowCount === 1,
    // The database may be missing, damaged or of an older release.
    () => false,
  );

/** A restore replaces the data directory's database, so it must not turn an installation into a drill, or the reverse. */
async function refuseOtherMode(wantsDrill: boolean, url: string): Promise<void> {
  // An installation's database may be too damaged to read, and its restore must still work.
  const hasDrill = await isDrill(url).catch(() => false);
  if (hasDrill && !wantsDrill) {
    throw new StartError(
      'this data directory holds a recovery drill: add --drill, or restore the installation into another directory',
    );
  }
  if (!hasDrill && wantsDrill && (await isSeeded(url))) {
    throw new StartError(
      'this data directory holds an installation: set QUORATE_DATA_DIR to a new directory with a copy of secrets.json, and BACKUP_DIR to the backups',
    );
  }
}

async function run(args: readonly string[], dir: string): Promise<number> {
  // This process must outlive a Ctrl-C, to put the old database back and to stop PostgreSQL.
  const stopping = new AbortController();
  STOP_SIGNALS.forEach((signal) => process.on(signal, () => stopping.abort()));
  const secrets = loadSecrets(dir);
  const ports = readPorts(process.env);
  const options = { dir: path.join(dir, 'pg'), id: secrets.installation, port: ports.postgres };
  const postgres = await startPostgres(options);
  const databaseUrl = postgres.url('quorate');
  const env = {
    ...serverEnv({ ports, secrets, databaseUrl, dir, network: LOOPBACK }),
    DATABASE_OWNER_URL: databaseUrl,
  };
  const command = (): number => (stopping.signal.aborted ? INTERRUPTED : spawnAdmin(args, env));
  try {
    if (isRestore(args)) {
      await refuseOtherMode(args.includes('--drill'), databaseUrl);
    }
    const needsNewDatabase = isRestore(args) && !(await hasLostChanges(databaseUrl));
    return needsNewDatabase ? await withNewDatabase(postgres, secrets, command) : command();
  } finally {
    if (!postgres.attached) {
      await postgres.stop();
    }
  }
}

export async function runAdmin(args: readonly string[]): Promise<number> {
  if (isHelp(args)) {
    return spawnAdmin(args, process.env);
  }
  const dir = findDataDirectory();
  try {
    if (!fs.existsSync(path.join(dir, 'secrets.json'))) {
      throw new StartError(
        `no installation found in ${dir}: set QUORATE_DATA_DIR, or DATABASE_SYSTEM_URL and the other settings in .env.example`,
      );
    }
    if (isRestore(args)) {
      lockDataDirectory(dir);
      await stopOrphans(dir);
    }
    return await run(args, dir);
  } catch (error) {
    logFailure(error);
    return 1;
  }
}
