import type { Realm } from './identity-providers';

/** A service that signs tokens for its jobs, such as GitHub Actions or GitLab. Nobody logs in at it. */
export interface WorkloadIssuer {
  readonly name: string;
  readonly realm: Realm;
}

/** What a verified token says about its job. */
export interface Job {
  /** The configured name of the issuer. */
  readonly issuer: string;
  readonly subject: string;
  /** The same for every spelling of one token, and different for any other token. */
  readonly tokenId: string;
  readonly tokenExpiresAt: Date;
  /** The claims that identify the run, for the audit log. */
  readonly run: Readonly<Record<string, string>>;
}

export abstract class WorkloadIssuers {
  abstract readonly issuers: readonly WorkloadIssuer[];
  /** Checks the signature, issuer, audience and times. Throws JOB_TOKEN_INVALID or ISSUER_UNAVAILABLE. */
  abstract verify(token: string, realm: Realm): Promise<Job>;
}
