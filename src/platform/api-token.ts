import { createHash, randomBytes } from 'node:crypto';

const PREFIXES = {
  token: 'qt_',
  support: 'qs_',
  browser: 'qb_',
  link: 'ql_',
  download: 'qd_',
  invitation: 'qv_',
} as const;

/** Generates a token of 256 random bits. It cannot be guessed, so storing a plain SHA-256 hash is safe. */
export function newApiToken(kind: keyof typeof PREFIXES = 'token'): string {
  return PREFIXES[kind] + randomBytes(32).toString('base64url');
}

/** The token that belongs to a secret of at least 128 bits. */
export const deriveApiToken = (secret: string): string =>
  PREFIXES.token + createHash('sha256').update(secret).digest('base64url');

export const isSupportToken = (token: string): boolean => token.startsWith(PREFIXES.support);

export function hashToken(token: string): Uint8Array<ArrayBuffer> {
  return new Uint8Array(createHash('sha256').update(token).digest());
}

/** The token of `Authorization: Bearer <token>`; the scheme is case-insensitive (RFC 9110). */
export function bearerToken(header: string | undefined): string | undefined {
  return header === undefined ? undefined : /^bearer +(\S+) *$/i.exec(header)?.[1];
}

export const SECRET_ID_BYTES = 8;

/** Tells one of a token's secrets from its others. */
export const secretIdOf = (hash: Uint8Array): string =>
  Buffer.from(hash.subarray(0, SECRET_ID_BYTES)).toString('hex');
