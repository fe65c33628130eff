/** Reads a job's token, and explains why one is refused. */
import { createHash } from 'node:crypto';
import { errors, type JWTPayload } from 'jose';
import { DomainError } from '../../domain/shared/errors';
import type { Job } from '../../modules/access/workload-issuers';
import type { OidcWorkloadIssuer } from '../../platform/config/oidc-issuers';

const MAX_QUOTED_LENGTH = 200;
const LATEST_EXPIRY_MS = Date.UTC(9999, 0);
const GITHUB_RUN = ['run_id', 'run_attempt', 'workflow_ref', 'actor'];
const GITLAB_RUN = ['pipeline_id', 'job_id', 'user_login'];
const RUN_CLAIMS = [...GITHUB_RUN, ...GITLAB_RUN, 'sha'];

/** A claim reaches terminals and logs, so it loses its control and format characters. */
export function quote(claim: unknown): string {
  const text = typeof claim === 'string' ? claim : JSON.stringify(claim ?? null);
  return text.slice(0, MAX_QUOTED_LENGTH).replace(/\p{C}/gu, '?');
}

export const invalidToken = (reason: string): DomainError =>
  new DomainError('unauthenticated', 'JOB_TOKEN_INVALID', `the job's token ${reason}`);

export function jobOf(issuer: string, token: string, claims: JWTPayload): Job {
  const { sub, exp = 0 } = claims;
  if (typeof sub !== 'string' || !/^[^\p{Cc}\p{Cs}]+$/u.test(sub)) {
    throw invalidToken('has no valid "sub" claim');
  }
  // A signature can have several spellings, but the claims that it signs have one.
  const [, signedClaims = ''] = token.split('.');
  const present = RUN_CLAIMS.filter((name) => claims[name] !== undefined);
  return {
    issuer,
    subject: sub,
    tokenId: createHash('sha256').update(signedClaims).digest('base64url'),
    tokenExpiresAt: new Date(Math.min(exp * 1000, LATEST_EXPIRY_MS)),
    run: Object.fromEntries(present.map((name) => [name, quote(claims[name])])),
  };
}

/** Returns undefined if the fault is the issuer's, and not the token's. */
export function explainInvalid(error: unknown, issuer: OidcWorkloadIssuer): DomainError | undefined {
  if (error instanceof errors.JWTExpired) {
    return invalidToken('has expired');
  }
  if (error instanceof errors.JWTClaimValidationFailed) {
    if (error.claim === 'aud') {
      return invalidToken(`is for the audience ${quote(error.payload.aud)}, and not for ${issuer.audience}`);
    }
    return error.claim === 'nbf'
      ? invalidToken("is not valid yet; check the issuer's clock and Quorate's")
      : invalidToken(`has no valid "${error.claim}" claim`);
  }
  const unsigned = [
    errors.JWSInvalid,
    errors.JWTInvalid,
    errors.JOSEAlgNotAllowed,
    errors.JOSENotSupported,
    errors.JWKSNoMatchingKey,
    errors.JWKSMultipleMatchingKeys,
    errors.JWSSignatureVerificationFailed,
  ];
  return unsigned.some((kind) => error instanceof kind)
    ? invalidToken(`has no valid signature of the issuer ${issuer.name}`)
    : undefined;
}
