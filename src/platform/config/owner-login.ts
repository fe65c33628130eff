/** The login that owns the schema, as migrations have it: no server is given it. */
import { ConfigError } from './config';

export function loadOwnerUrl({ DATABASE_OWNER_URL: url }: NodeJS.ProcessEnv): string {
  if (url === undefined || url === '') {
    throw new ConfigError('set DATABASE_OWNER_URL to the role that owns the schema, as for `db.mjs deploy`');
  }
  return url;
}
