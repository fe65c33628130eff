import type { SentClaims } from '../../domain/access/describe-groups';
import type { PersonClaims } from '../../domain/access/person';
import type { IssuerRules } from '../../domain/access/personal-role';

/** Operators and tenant users have separate issuers. A group of one realm has no role in the other. */
export type Realm = 'platform' | 'tenants';

export interface Issuer extends IssuerRules {
  readonly name: string;
  readonly realm: Realm;
}

export interface LoginChecks {
  readonly state: string;
  readonly nonce: string;
  /** The PKCE verifier sent to the issuer. */
  readonly verifier: string;
}

export type Person = PersonClaims & SentClaims;

/** The user code and device code of a device login (RFC 8628). */
export interface DeviceLogin {
  readonly deviceCode: string;
  /** The PKCE verifier, if the issuer demands one. */
  readonly verifier?: string | undefined;
  readonly userCode: string;
  readonly url: string;
  readonly expiresInSeconds: number;
  readonly intervalSeconds: number;
}

/** The issuer's responses before the user confirms the code. */
export type Unconfirmed = 'pending' | 'slow-down';

export abstract class IdentityProviders {
  abstract readonly issuers: readonly Issuer[];
  /** Returns the authorization URL. Throws ISSUER_UNAVAILABLE. */
  abstract begin(issuer: Issuer, checks: LoginChecks): Promise<URL>;
  /** Completes a login from the issuer's callback query. Throws LOGIN_FAILED or ISSUER_UNAVAILABLE. */
  abstract finish(issuer: Issuer, query: URLSearchParams, checks: LoginChecks): Promise<Person>;
  /** Starts a device login. Throws ISSUER_WITHOUT_DEVICES, LOGIN_FAILED or ISSUER_UNAVAILABLE. */
  abstract beginDevice(issuer: Issuer): Promise<DeviceLogin>;
  /** Polls a device login. Throws LOGIN_FAILED or ISSUER_UNAVAILABLE. */
  abstract finishDevice(issuer: Issuer, deviceCode: string, verifier?: string): Promise<Person | Unconfirmed>;
}

export const hasIssuer = ({ issuers }: IdentityProviders, realm: Realm): boolean =>
  issuers.some((issuer) => issuer.realm === realm);
