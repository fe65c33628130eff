/** Migrations that fail, are killed or wait for locks, and what earlier releases left of such runs. */
import { execFile, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Client } from 'pg';
import { migrate, resolveMigration } from '../../src/embedded/database/migrate';
import { readMigrations, type Migration } from '../../src/embedded/database/migration-files';
import { connectAdmin, createTestDatabase, type TestDatabase } from '../support/database';
import { poll, type Probe } from '../support/poll';

const run = promisify(execFile);
const BUILT = path.resolve(__dirname, '../../dist/embedded/database');
const TOOL = path.resolve(__dirname, '../../tools/db.mjs');
const NAME = '29990101000000_next';
const ADD_COLUMN = 'ALTER TABLE clusters ADD COLUMN next text;';
const withNext = (sql: string): Migration[] => [...readMigrations(), { name: NAME, sql }];

let database: TestDatabase;
let sql: Client;
let other: Client;
let said: string[];
beforeEach(async () => {
  database = await createTestDatabase();
  [sql, other] = await Promise.all([connectAdmin(database), connectAdmin(database)]);
  said = [];
});
afterEach(async () => {
  await Promise.all([sql.end(), other.end()]);
  await database.drop();
});

const until = <T>(what: string, probe: Probe<T>): Promise<T> =>
  poll(what, probe, { withinMs: 60_000, everyMs: 10, retriesErrors: false });
const upgrade = (script = ADD_COLUMN): Promise<string[]> =>
  migrate(database.adminUrl, { migrations: withNext(script), say: (message) => said.push(message) });
const hasColumn = async (): Promise<boolean> =>
  (await sql.query(`SELECT FROM pg_attribute WHERE attrelid = 'clusters'::regclass AND attname = 'next'`))
    .rowCount === 1;
const findWaiting = (event: string): Promise<number> =>
  until(`a session waits for ${event}`, async () => {
    const { rows } = await sql.query(
      'SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND wait_event = $1',
      [event],
    );
    return rows[0]?.pid;
  });

test('a migration that fails is rolled back, and applies once its cause is corrected', async () => {
  const script = `${ADD_COLUMN} SELECT FROM missing;`;
  await expect(upgrade(script)).rejects.toThrow(
    `migration ${NAME}: relation "missing" does not exist. No migration is left half applied.`,
  );
  expect(await hasColumn()).toBe(false);
  await sql.query('CREATE TABLE missing ()');
  expect(await upgrade(script)).toEqual([NAME]);
  expect(await upgrade(script)).toEqual([]);
});

test("a migration beside pg_dump's locks lets reads through, names pg_dump, and applies after it", async () => {
  await other.query(`SET application_name = pg_dump; BEGIN; LOCK clusters IN ACCESS SHARE MODE`);
  const upgrading = upgrade();
  await findWaiting('relation');
  // This read queues behind the migration, so it returns only if that gives way.
  expect((await sql.query('SELECT FROM clusters')).rowCount).toBe(0);
  await until('pg_dump is named', async () => /could not get a lock.*pg_dump \(pid \d+\)/.test(said.join()));
  expect(await hasColumn()).toBe(false);
  await other.query('COMMIT');
  expect(await upgrading).toEqual([NAME]);
  expect(await hasColumn()).toBe(true);
});

describe('an upgrade that is interrupted during a migration', () => {
  /** Runs until the test creates the table `released`. */
  const SLOW = `${ADD_COLUMN} DO $$ BEGIN
    WHILE NOT EXISTS (SELECT FROM pg_tables WHERE tablename = 'released') LOOP PERFORM pg_sleep(0.05); END LOOP; END $$;`;

  test.each(['pg_cancel_backend', 'pg_terminate_backend'])('by %s finishes when run again', async (end) => {
    const failure = upgrade(SLOW).catch(String);
    await sql.query(`SELECT ${end}($1)`, [await findWaiting('PgSleep')]);
    expect(await failure).toContain('run the migrations again');
    await sql.query('CREATE TABLE released ()');
    expect(await upgrade(SLOW)).toEqual([NAME]);
  });

  test('by SIGKILL finishes when run again, without repeating what PostgreSQL still completed', async () => {
    const runner = path.join(BUILT, 'migrate.js');
    const program =
      'require(process.argv[1]).migrate(process.argv[2], { migrations: JSON.parse(process.argv[3]) })';
    const next = JSON.stringify([{ name: NAME, sql: SLOW }]);
    const child = spawn(process.execPath, ['-e', program, runner, database.adminUrl, next]);
    await findWaiting('PgSleep');
    child.kill('SIGKILL');
    await once(child, 'exit');
    const again = upgrade(SLOW);
    await until('it waits', async () => said.includes('waiting for another run of the migrations to end'));
    await sql.query('CREATE TABLE released ()');
    expect(await again).toEqual([]);
    expect(await hasColumn()).toBe(true);
  });
});

describe("a migration that Prisma's schema engine ran for an earlier release", () => {
  /** Jest cannot load the engine. It also applies any migration whose record it does not recognize, which would fail. */
  const ENGINE = `
    const [, module, url, path, value] = process.argv;
    const { filters, listMigrations, withEngine } = require(module);
    const migrationsList = listMigrations();
    migrationsList.migrationDirectories.push({ path, migrationFile: { path: 'migration.sql', content: { tag: 'ok', value } } });
    withEngine(url, (engine) => engine.applyMigrations({ migrationsList, filters })).then(() => process.exit(), (error) => {
      console.error(error.message);
      process.exit(1);
    });`;
  const runEngine = (script: string): Promise<unknown> =>
    run(process.execPath, [
      '--liftoff-only',
      '-e',
      ENGINE,
      path.join(BUILT, 'schema-engine.js'),
      database.adminUrl,
      NAME,
      script,
    ]);
  /** What the engine leaves if it is killed after its script was committed. */
  const unfinish = (steps: number): Promise<unknown> =>
    sql.query(
      'UPDATE _prisma_migrations SET finished_at = NULL, applied_steps_count = $1 WHERE migration_name = $2',
      [steps, NAME],
    );

  test('runs again if it failed', async () => {
    await expect(runEngine(`${ADD_COLUMN} SELECT 1 / 0;`)).rejects.toThrow('division by zero');
    expect(await upgrade()).toEqual([NAME]);
    expect(await upgrade()).toEqual([]);
  });

  test('does not run again if only its end was not recorded', async () => {
    await runEngine(ADD_COLUMN);
    await unfinish(1);
    expect(await upgrade()).toEqual([]);
  });

  test.each([
    ['applied', '', []],
    ['rolled-back', 'ALTER TABLE clusters DROP COLUMN next', [NAME]],
  ] as const)('with an unknown outcome waits until it is resolved as %s', async (outcome, undo, applied) => {
    await runEngine(ADD_COLUMN);
    await unfinish(0);
    await sql.query(undo);
    await expect(upgrade()).rejects.toThrow(`"node tools/db.mjs resolve ${NAME} ${outcome}"`);
    await run(process.execPath, [TOOL, 'resolve', NAME, outcome], {
      env: { ...process.env, DATABASE_URL: database.adminUrl },
    });
    expect(await upgrade()).toEqual(applied);
    expect(await hasColumn()).toBe(true);
    await expect(resolveMigration(database.adminUrl, NAME, outcome)).rejects.toThrow(
      'no unfinished migration',
    );
  });
});

test('an applied migration whose line endings changed does not count as modified', async () => {
  await upgrade(`${ADD_COLUMN}\n`);
  expect(await upgrade(`${ADD_COLUMN}\r\n`)).toEqual([]);
});

test('a database with tables but no record of migrations is refused', async () => {
  await sql.query('DROP TABLE _prisma_migrations');
  await expect(upgrade()).rejects.toThrow('no record of');
  await expect(resolveMigration(database.adminUrl, NAME, 'applied')).rejects.toThrow('no record of');
});

test('no migration ends its transaction, which would leave it half applied after a failure', () => {
  const ending = readMigrations().filter((migration) => /^\s*(COMMIT|ROLLBACK)\b/im.test(migration.sql));
  expect(ending.map(({ name }) => name)).toEqual([]);
});

describe("the audit log's indexes", () => {
  const INDEX = 'audit_events_by_object';
  const isValid = async (): Promise<boolean | undefined> =>
    (await sql.query('SELECT indisvalid FROM pg_index WHERE indexrelid = to_regclass($1)', [INDEX])).rows[0]
      ?.indisvalid;
  const append = (client: Client, object: string): Promise<unknown> =>
    client.query(
      `INSERT INTO audit_events (id, tenant_id, seq, at, actor, action, object, outcome, request_id, prev_hash, hash)
       VALUES (gen_random_uuid(), gen_random_uuid(), 1, now(), $1, $1, $1, 'denied', '', '', '')`,
      [object],
    );
  beforeEach(() => sql.query(`DROP INDEX ${INDEX}`));

  test('are built while servers write, and the next run replaces one that a kill left invalid', async () => {
    await other.query('BEGIN');
    await append(other, 'open');
    const killed = upgrade().catch((error: unknown) => error);
    const builder = await findWaiting('virtualxid');
    await append(sql, 'meanwhile');
    await sql.query('SELECT pg_terminate_backend($1)', [builder]);
    expect(await killed).toBeInstanceOf(Error);
    await other.query('COMMIT');
    expect(await isValid()).toBe(false);

    said = [];
    expect(await upgrade()).toEqual([]);
    await upgrade();
    expect([await isValid(), said.filter((line) => line.includes('index'))]).toEqual([
      true,
      [`building index ${INDEX}`],
    ]);
  });

  test('do not fail on a row that is too long for an index', async () => {
    await append(sql, randomBytes(8_000).toString('hex'));
    await upgrade();
    expect(await isValid()).toBe(true);
  });
});
