/** A guest's token is stored with a `valid_from` that never comes, so that release 0.8.0 refuses it instead of making it a viewer. */
import type { TokenRole } from '../domain/access/roles';
import { Prisma } from '../generated/prisma/client';

interface StoredStart {
  readonly role: TokenRole;
  readonly validFrom: Date | null;
}

/** When a token becomes valid; null means from its creation. */
export const startOf = ({ role, validFrom }: StoredStart): Date | null =>
  role === 'guest' ? null : validFrom;

/** The same for a row of `api_tokens`. */
export const TOKEN_START = Prisma.sql`CASE WHEN role <> 'guest' THEN valid_from END`;
