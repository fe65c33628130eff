import { WrappingKey } from '../infrastructure/secrets/envelope';
import type { ConfigValues } from '../platform/config/config';

const keyOf = (base64: string): WrappingKey => new WrappingKey(Buffer.from(base64, 'base64'));

/** The encryption key, and the decrypt-only key of a rotation. */
export function secretKeys({
  SECRETS_KEY,
  SECRETS_KEY_SECOND,
}: Pick<ConfigValues, 'SECRETS_KEY' | 'SECRETS_KEY_SECOND'>): {
  readonly current: WrappingKey;
  readonly second: WrappingKey | undefined;
} {
  return {
    current: keyOf(SECRETS_KEY),
    second: SECRETS_KEY_SECOND === undefined ? undefined : keyOf(SECRETS_KEY_SECOND),
  };
}
