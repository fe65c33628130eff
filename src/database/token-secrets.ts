import { Prisma } from '../generated/prisma/client';
import { SECRET_ID_BYTES } from '../platform/api-token';

const secretId = (column: string): Prisma.Sql =>
  Prisma.raw(`encode(substring(${column} FOR ${SECRET_ID_BYTES}), 'hex')`);

export const millis = (column: string): Prisma.Sql =>
  Prisma.raw(`floor(extract(epoch FROM ${column}) * 1000)`);

/** The `TokenSecrets` of the row `k` of `api_tokens`. */
export const TOKEN_SECRETS = Prisma.sql`json_build_object(
  'secretId', ${secretId('k.hash')}, 'since', ${millis('k.secret_since')},
  'former', CASE WHEN k.former_until IS NOT NULL THEN json_build_object(
    'secretId', ${secretId('k.former_hash')}, 'since', ${millis('k.former_since')},
    'until', ${millis('k.former_until')}) END)`;
