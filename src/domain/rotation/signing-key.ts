/** What the replacement of a cluster's service-account signing key must allow for. */
import { HOUR_MS } from '../shared/units';

/** How long a service may cache the keys of a cluster's public issuer. Kubernetes allows the same for its own. */
export const ISSUER_CACHE_MS = HOUR_MS;

/** A pod's token lasts an hour by default, and its kubelet renews it after 80% of that. */
export const TOKEN_RENEWAL_MS = HOUR_MS;

/** The event with which that hour begins. */
export const SIGNING_KEY_SWITCHED = 'SigningKeySwitched';

/** Kubernetes does not sign the token in such a Secret again. */
export const TOKEN_SECRET_TYPE = 'kubernetes.io/service-account-token';

export const LIST_TOKEN_SECRETS = `kubectl get secrets -A --field-selector type=${TOKEN_SECRET_TYPE}`;

const MAX_NAMES = 50;

export function nameTokenSecrets(names: readonly string[]): string {
  const more = names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : '';
  return `${names.slice(0, MAX_NAMES).join(', ')}${more}`;
}
