/** The schema owner's login, used for migrations and never by a server. */
import { ConfigError } from './config';

export function loadOwnerUrl({ DATABASE_OWNER_URL: url }: NodeJS.ProcessEnv): string {
  if (url === undefined || url === '') {
    throw new ConfigError('set DATABASE_OWNER_URL to the role that owns the schema, as for `db.mjs deploy`');
  }
  return url;
}
