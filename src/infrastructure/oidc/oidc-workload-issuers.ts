import * as jose from 'jose';
import * as oidc from 'openid-client';
import { DomainError } from '../../domain/shared/errors';
import type { Realm } from '../../modules/access/identity-providers';
import { WorkloadIssuers, type Job } from '../../modules/access/workload-issuers';
import { isSameIssuer, type OidcIssuer, type OidcWorkloadIssuer } from '../../platform/config/oidc-issuers';
import { isSafeUrl } from '../../platform/config/safe-url';
import { fetchThrough } from '../../platform/network/proxy/fetch-through';
import type { HttpProxy } from '../../platform/network/proxy/http-proxy';
import { Discoveries, discoveryOptions } from './discoveries';
import { explainFailure } from './explain-failure';
import { explainInvalid, invalidToken, jobOf, quote } from './job-of';

const CLOCK_TOLERANCE_S = 60;
/** Only signatures: a shared secret would be no proof of the issuer. */
const ALGORITHMS = ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA'];

interface Signer {
  /** The exact `iss` of its tokens. */
  readonly iss: string;
  readonly keys: ReturnType<typeof jose.createRemoteJWKSet>;
}

export class OidcWorkloadIssuers extends WorkloadIssuers {
  readonly issuers: readonly OidcWorkloadIssuer[];
  private readonly signers = new Discoveries<Signer>();

  constructor(
    configured: readonly OidcIssuer[],
    private readonly proxy?: HttpProxy,
  ) {
    super();
    this.issuers = configured.filter((issuer) => issuer.kind === 'workload');
  }

  async verify(token: string, realm: Realm): Promise<Job> {
    const issuer = this.issuerOf(token, realm);
    try {
      const { iss, keys } = await this.signerOf(issuer);
      const { payload } = await jose.jwtVerify(token, keys, {
        issuer: iss,
        audience: issuer.audience,
        algorithms: ALGORITHMS,
        requiredClaims: ['sub', 'exp'],
        clockTolerance: CLOCK_TOLERANCE_S,
      });
      return jobOf(issuer.name, token, payload);
    } catch (error) {
      throw explainInvalid(error, issuer) ?? unavailable(error, issuer);
    }
  }

  /** Reads the issuer's metadata and signing keys. */
  async check(issuer: OidcWorkloadIssuer): Promise<void> {
    try {
      await (await this.signerOf(issuer)).keys.reload();
    } catch (error) {
      throw unavailable(error, issuer);
    }
  }

  /** The unverified `iss` only chooses among the configured issuers, and is never contacted. */
  private issuerOf(token: string, realm: Realm): OidcWorkloadIssuer {
    let iss: unknown;
    try {
      ({ iss } = jose.decodeJwt(token));
    } catch {
      throw invalidToken('is not a JSON Web Token');
    }
    const found = this.issuers.find(
      (one) => one.realm === realm && typeof iss === 'string' && isSameIssuer(one.url, iss),
    );
    if (found === undefined) {
      throw invalidToken(`is from ${quote(iss)}, which is no workload issuer of the realm ${realm}`);
    }
    return found;
  }

  private signerOf({ name, url, audience }: OidcWorkloadIssuer): Promise<Signer> {
    const fetch = (address: string, init: RequestInit): Promise<Response> =>
      fetchThrough(this.proxy, address, init);
    return this.signers.get(name, async () => {
      const options = discoveryOptions(url, fetch);
      const found = await oidc.discovery(new URL(url), audience, undefined, undefined, options);
      const { issuer: iss, jwks_uri: keysUrl = '' } = found.serverMetadata();
      if (!isSafeUrl(keysUrl)) {
        const message = `the issuer ${name} publishes no signing keys at an https:// address`;
        throw new DomainError('unavailable', 'ISSUER_UNAVAILABLE', message);
      }
      return { iss, keys: jose.createRemoteJWKSet(new URL(keysUrl), { [jose.customFetch]: fetch }) };
    });
  }
}

const unavailable = (error: unknown, { name }: OidcWorkloadIssuer): DomainError =>
  explainFailure(error, { issuer: name, step: 'discovery', secrets: [] });
