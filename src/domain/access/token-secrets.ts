/** Whatever a token's secret has opened ends with that secret. Times are milliseconds since the epoch. */

interface Secret {
  readonly secretId: string;
  /** When a rotation or a reissue created it; null for the token's first secret. */
  readonly since: number | null;
}

export interface TokenSecrets extends Secret {
  /** The secret before the last rotation, and the end of its grace period. */
  readonly former: (Secret & { readonly until: number }) | null;
}

/** The secret that opened a credential. Releases up to 0.9.0 recorded it only in kubeconfigs, so the time stands in for it. */
export type Origin = { readonly secretId: string } | { readonly openedAt: number };

export const originOf = (secretId: string | null, openedAt: Date): Origin =>
  secretId === null ? { openedAt: openedAt.getTime() } : { secretId };

export interface ValidSecret {
  readonly secretId: string;
  /** The end of a former secret's grace period; null for the current secret. */
  readonly until: number | null;
}

const isFrom = (origin: Origin, { secretId, since }: Secret): boolean =>
  'secretId' in origin ? origin.secretId === secretId : since === null || origin.openedAt >= since;

/** The secret that a credential depends on. Undefined once that secret has ended, and the credential with it. */
export function validSecret(secrets: TokenSecrets, origin: Origin, now: number): ValidSecret | undefined {
  if (isFrom(origin, secrets)) {
    return { secretId: secrets.secretId, until: null };
  }
  const { former } = secrets;
  return former !== null && isFrom(origin, former) && now < former.until
    ? { secretId: former.secretId, until: former.until }
    : undefined;
}

/** A credential's own end, or that of its secret if it is earlier. */
export function endWithSecret<End extends Date | null>(end: End, { until }: ValidSecret): End | Date {
  return until !== null && until < (end?.getTime() ?? Infinity) ? new Date(until) : end;
}
