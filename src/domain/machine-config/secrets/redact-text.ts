/** Removes what looks like a secret from a message of another system, whose real secrets Quorate does not know. */
import { REDACTED } from './redact-config';
import { assignedSecrets, holdsSecret, isSecretName } from './secret-names';

/** A truncated message may lack the end of the block. */
const PEM_BLOCK = /-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z0-9 ]*-----|$)/g;
const CREDENTIALS = /\b(bearer|basic) [A-Za-z0-9+/_.=-]{8,}/gi;
/** The name and the value of a YAML field or a header. The value is a lookahead, because it may be the next name. */
const FIELD = /(?<![\w.-])([\w.-]+)["']?: *["']?(?=([^\s"',]+))/g;
/** Quorate's own tokens, and JSON Web Tokens. */
const TOKEN = /\bq[a-z]{1,3}_[\w-]{20,}|\beyJ[\w-]+\.[\w-]+\.[\w-]*/g;
/** Shorter values would match parts of ordinary words. */
const SHORTEST = 4;

export function redactText(message: string): string {
  const plain = message.replace(PEM_BLOCK, REDACTED).replace(CREDENTIALS, `$1 ${REDACTED}`);
  const fields = [...plain.matchAll(FIELD)].flatMap(([, name = '', value = '']) =>
    isSecretName(name) ? [value] : [],
  );
  return [...assignedSecrets(plain), ...fields]
    .filter(({ length }) => length >= SHORTEST)
    .reduce((text, secret) => text.replaceAll(secret, REDACTED), plain)
    .replace(TOKEN, REDACTED)
    .replace(/[^\s"`]+/g, (word) => (holdsSecret(word) ? REDACTED : word));
}
