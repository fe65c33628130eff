import fs from 'node:fs';
import path from 'node:path';
import { PACKAGE_ROOT } from '../paths';

export const MIGRATIONS_DIR = path.join(PACKAGE_ROOT, 'prisma/migrations');

export interface Migration {
  readonly name: string;
  readonly sql: string;
}

/** Returns this release's migrations, in the order in which they apply. */
export const readMigrations = (): Migration[] =>
  fs
    .readdirSync(MIGRATIONS_DIR, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => entry.name)
    .sort()
    .map((name) => ({
      name,
      sql: fs.readFileSync(path.join(MIGRATIONS_DIR, name, 'migration.sql'), 'utf8'),
    }));
