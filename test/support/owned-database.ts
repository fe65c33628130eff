/** A database without any migration, whose owner is no superuser, so that row-level security binds it as in production. */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import path from 'node:path';
import { promisify } from 'node:util';
import { Client } from 'pg';
import { createTestDatabase, type TestDatabase } from './database';

export interface OwnedDatabase extends TestDatabase {
  /** Superuser. */
  readonly sql: Client;
  readonly owner: string;
  readonly ownerUrl: string;
  /** Runs the pending migrations as the owner. */
  deploy(): Promise<unknown>;
}

export async function createOwnedDatabase(): Promise<OwnedDatabase> {
  const database = await createTestDatabase();
  const sql = new Client(database.adminUrl);
  await sql.connect();
  const owner = `o_${randomBytes(6).toString('hex')}`;
  const ownerUrl = Object.assign(new URL(database.adminUrl), {
    username: owner,
    password: 'owner',
  }).toString();
  // Nothing stays but an empty migration history.
  await sql.query(`
    CREATE ROLE ${owner} LOGIN PASSWORD 'owner'; ALTER DATABASE ${sql.database} OWNER TO ${owner};
    ALTER SCHEMA public RENAME TO old; CREATE SCHEMA public AUTHORIZATION ${owner}; GRANT USAGE ON SCHEMA public TO PUBLIC;
    CREATE TABLE _prisma_migrations (LIKE old._prisma_migrations INCLUDING ALL);
    ALTER TABLE _prisma_migrations OWNER TO ${owner}; DROP SCHEMA old, bullmq CASCADE`);
  return {
    ...database,
    sql,
    owner,
    ownerUrl,
    deploy: () =>
      promisify(execFile)(process.execPath, [path.resolve(__dirname, '../../tools/db.mjs'), 'deploy'], {
        env: { ...process.env, DATABASE_URL: ownerUrl },
      }),
    async drop() {
      await sql.end();
      await database.drop();
    },
  };
}
