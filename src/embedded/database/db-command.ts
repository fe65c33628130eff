/** The commands of `node tools/db.mjs`. DATABASE_URL must name the role that owns the schema. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import type { DiffTarget } from '@prisma/schema-engine-wasm';
import { errorMessage } from '../messages';
import { PACKAGE_ROOT } from '../paths';
import { checkGatewayPorts } from './check-gateway-ports';
import { migrate, resolveMigration, setLogins } from './migrate';
import { startPostgres } from './postgres';
import { filters, listMigrations, readSchema, withEngine } from './schema-engine';

const EX_USAGE = 64;

function usageError(message: string): never {
  console.error(`db: ${message}`);
  process.exit(EX_USAGE);
}

const ownerUrl = (): string =>
  process.env.DATABASE_URL ?? usageError('set DATABASE_URL to a login that owns the schema');

/** Passwords come from the environment, so that they appear on no command line. */
function password(role: string, variable: string): string {
  const value = process.env[variable];
  if (!value) {
    throw new Error(`set ${variable} to the password for role ${role}`);
  }
  return value;
}

/** Writes the migration that leads to schema.prisma. Needs CREATEDB for a shadow database. */
async function createMigration(url: string, migrationName: string | undefined): Promise<void> {
  if (migrationName === undefined) {
    throw new Error('name the migration: npm run db:new -- add_backups');
  }
  const input = { migrationsList: listMigrations(), filters };
  const result = await withEngine(url, async (engine) => {
    // Fills the engine's schema cache: createMigration cannot open a shadow database by itself.
    await engine.devDiagnostic(input);
    return engine.createMigration({ ...input, draft: false, migrationName, schema: readSchema() });
  });
  if (typeof result.migrationScript !== 'string') {
    console.log('nothing to do: the migrations already match schema.prisma');
    return;
  }
  const dir = path.join(input.migrationsList.baseDir, result.generatedMigrationName);
  fs.mkdirSync(dir, { recursive: true });
  fs.writeFileSync(path.join(dir, `migration.${result.extension}`), result.migrationScript);
  console.log(
    `wrote ${path.relative(PACKAGE_ROOT, dir)}: review it, and add row-level security for new tables`,
  );
}

/** Compares `from` with schema.prisma. The exit code is 2 if they differ. */
async function diff(url: string, from: DiffTarget, format: 'sql' | 'summary'): Promise<void> {
  const to: DiffTarget = { tag: 'schemaDatamodel', ...readSchema() };
  const input = { from, to, script: format === 'sql', exitCode: true, filters };
  const result = await withEngine(url, (engine) => engine.diff(input));
  console.log(result.stdout);
  process.exitCode = result.exitCode;
}

/** Runs `work` on DATABASE_URL if it is set, and on a temporary PostgreSQL otherwise. */
async function withAnyDatabase(work: (url: string) => Promise<void>): Promise<void> {
  if (process.env.DATABASE_URL !== undefined) {
    return work(process.env.DATABASE_URL);
  }
  const dir = fs.mkdtempSync(path.join(os.tmpdir(), 'quorate-drift-'));
  const server = await startPostgres({ dir, flags: ['-c', 'fsync=off'] });
  try {
    await work(server.url());
  } finally {
    await server.stop();
    fs.rmSync(dir, { recursive: true, force: true });
  }
}

function resolve(name: string | undefined, outcome: string | undefined): Promise<void> {
  if (name === undefined || (outcome !== 'applied' && outcome !== 'rolled-back')) {
    usageError('expected resolve <migration> applied, or resolve <migration> rolled-back');
  }
  return resolveMigration(ownerUrl(), name, outcome);
}

const COMMANDS: Record<string, (...args: readonly string[]) => Promise<void>> = {
  new: (name) => createMigration(ownerUrl(), name),
  deploy: async () => console.log('applied', await migrate(ownerUrl())),
  resolve,
  logins: () =>
    setLogins(ownerUrl(), {
      quorate_app: password('quorate_app', 'QUORATE_APP_PASSWORD'),
      quorate_system: password('quorate_system', 'QUORATE_SYSTEM_PASSWORD'),
    }),
  ports: (first, count) => checkGatewayPorts(ownerUrl(), Number(first), Number(count)),
  status: async () => {
    const input = { migrationsList: listMigrations(), optInToShadowDatabase: true, filters };
    console.log(
      JSON.stringify(await withEngine(ownerUrl(), (engine) => engine.diagnoseMigrationHistory(input))),
    );
  },
  drift: () =>
    diff(ownerUrl(), { tag: 'schemaDatasource', ...readSchema(), configDir: PACKAGE_ROOT }, 'summary'),
  'drift-migrations': () =>
    withAnyDatabase((url) => diff(url, { tag: 'migrations', ...listMigrations() }, 'sql')),
  sql: () =>
    diff(process.env.DATABASE_URL ?? 'postgresql://offline@127.0.0.1:1/none', { tag: 'empty' }, 'sql'),
};

export async function runDbCommand([name = '', ...args]: readonly string[]): Promise<never> {
  const command = COMMANDS[name] ?? usageError(`expected one of ${Object.keys(COMMANDS).join(', ')}`);
  try {
    await command(...args);
  } catch (error) {
    console.error(`db: ${name} failed: ${errorMessage(error)}`);
    process.exitCode = 1;
  }
  process.exit(); // The engine leaves a 10 s lock timer running.
}
