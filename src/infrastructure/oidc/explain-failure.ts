/**
 * Turns a failed request to an issuer into an error that anyone may see. The issuer's own words might quote a secret, so
 * they go only into the error's cause, for the log, and without the secrets.
 */
import * as oidc from 'openid-client';
import { DomainError } from '../../domain/shared/errors';
import { ProxyError } from '../../platform/network/proxy/http-proxy';

export interface IssuerRequest {
  readonly issuer: string;
  readonly step: 'discovery' | 'device authorization' | 'token';
  readonly secrets: readonly (string | null | undefined)[];
}

interface Refusal {
  /** An OAuth error code. */
  readonly code: string;
  readonly description: string;
}

const ASK_THE_OPERATOR = "Ask Quorate's operator. The server's log has the identity provider's answer.";
const MAX_DETAIL_LENGTH = 300;

/** The refusals that the user can fix by logging in again. */
const USER_REFUSALS: ReadonlyMap<string, string> = new Map([
  ['access_denied', 'denied access, or the login was cancelled'],
  ['expired_token', 'received no confirmation in time'],
  ['invalid_grant', 'refused the code, which is expired or already used'],
]);
const SETUP_REFUSALS: ReadonlyMap<string, string> = new Map([
  ['invalid_client', "rejected Quorate's clientId or clientSecret"],
  ['unauthorized_client', "does not allow this kind of login for Quorate's client"],
  ['invalid_scope', 'does not allow the configured scopes'],
]);
const LIBRARY_FAILURES: ReadonlyMap<string, string> = new Map([
  ['OAUTH_JSON_ATTRIBUTE_COMPARISON_FAILED', 'names another issuer or user than expected; check its url'],
  ['OAUTH_JWT_CLAIM_COMPARISON_FAILED', 'sent an ID token for another issuer, client or login'],
  [
    'OAUTH_JWT_TIMESTAMP_CHECK_FAILED',
    "sent an ID token that is not valid now; check its clock and Quorate's",
  ],
]);

export function refusalIn(error: unknown): Refusal | undefined {
  if (error instanceof oidc.WWWAuthenticateChallengeError) {
    const { error: code = 'invalid_client', error_description: description = '' } =
      error.cause[0]?.parameters ?? {};
    return { code, description };
  }
  if (error instanceof oidc.ResponseBodyError || error instanceof oidc.AuthorizationResponseError) {
    // Keycloak calls a wrong secret `unauthorized_client`. Only the status tells it from a flow that is turned off.
    const isUnauthenticated = error instanceof oidc.ResponseBodyError && error.status === 401;
    const code = isUnauthenticated && error.error === 'unauthorized_client' ? 'invalid_client' : error.error;
    return {
      code: /^[a-z_]{1,40}$/.test(code) ? code : 'unknown',
      description: error.error_description ?? '',
    };
  }
  return undefined;
}

/** Returns undefined if the issuer has answered. */
function networkFailureIn(error: unknown): string | undefined {
  const { code, message, cause } = error as NodeJS.ErrnoException;
  if (code === 'OAUTH_TIMEOUT') {
    return 'it did not respond in time';
  }
  if (message !== 'fetch failed') {
    // The library wraps the errors that it does not know.
    return cause === undefined || cause === null ? undefined : networkFailureIn(cause);
  }
  if (cause instanceof ProxyError) {
    return cause.message;
  }
  const { code: reason = 'no connection' } = (cause ?? {}) as NodeJS.ErrnoException;
  return /^(UNABLE_TO_(GET_ISSUER|VERIFY)|(DEPTH_ZERO_)?SELF_SIGNED)/.test(reason)
    ? `its certificate is from an unknown CA (${reason}); the server needs that CA in NODE_EXTRA_CA_CERTS`
    : reason;
}

function detailOf(error: unknown, secrets: IssuerRequest['secrets']): Error {
  const { message, cause } = error as Error;
  const refusal = refusalIn(error);
  let text = refusal
    ? `${refusal.code}: ${refusal.description}`
    : ((cause as Partial<Error> | undefined)?.message ?? message);
  for (const secret of secrets) {
    text = secret ? text.replaceAll(secret, '[redacted]') : text;
  }
  // A long word may be a token, or a secret in another encoding.
  return new Error(
    text
      .replace(/[\w+=%~-]{32,}/g, '[redacted]')
      .replace(/\p{C}/gu, ' ')
      .slice(0, MAX_DETAIL_LENGTH),
  );
}

function describeAnswer(error: unknown, step: IssuerRequest['step']): string {
  const { code = '', cause } = error as NodeJS.ErrnoException;
  const { status } = (cause ?? {}) as Partial<Response>;
  const answer = status === undefined ? 'an invalid response' : `an unexpected response (HTTP ${status})`;
  return LIBRARY_FAILURES.get(code) ?? `gave ${answer} to the ${step} request`;
}

export function explainFailure(error: unknown, { issuer, step, secrets }: IssuerRequest): DomainError {
  if (error instanceof DomainError) {
    return error;
  }
  const cause = detailOf(error, secrets);
  const unreachable = networkFailureIn(error);
  if (unreachable !== undefined || step === 'discovery') {
    const what = unreachable === undefined ? describeAnswer(error, step) : `is unreachable: ${unreachable}`;
    return new DomainError('unavailable', 'ISSUER_UNAVAILABLE', `the issuer ${issuer} ${what}`, { cause });
  }
  const code = refusalIn(error)?.code;
  if (step === 'device authorization' && code === 'unauthorized_client') {
    const message = `the issuer ${issuer} does not allow the device flow for Quorate's client`;
    return new DomainError('refused', 'ISSUER_WITHOUT_DEVICES', message, { cause });
  }
  const what =
    code === undefined
      ? describeAnswer(error, step)
      : `${USER_REFUSALS.get(code) ?? SETUP_REFUSALS.get(code) ?? 'refused the login'} (${code})`;
  return new DomainError('unauthenticated', 'LOGIN_FAILED', `the issuer ${issuer} ${what}`, {
    cause,
    ...(!USER_REFUSALS.has(code ?? '') && { help: ASK_THE_OPERATOR }),
  });
}
