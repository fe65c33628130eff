import * as oidc from 'openid-client';
import { DomainError } from '../../domain/shared/errors';
import {
  IdentityProviders,
  type DeviceLogin,
  type Issuer,
  type LoginChecks,
  type Person,
  type Unconfirmed,
} from '../../modules/access/identity-providers';
import type { OidcIssuer, OidcPeopleIssuer } from '../../platform/config/oidc-issuers';
import { fetchThrough } from '../../platform/network/proxy/fetch-through';
import type { HttpProxy } from '../../platform/network/proxy/http-proxy';
import { Discoveries, discoveryOptions } from './discoveries';
import { explainFailure, refusalIn, type IssuerRequest } from './explain-failure';
import { personOf } from './person-of';

const DEVICE_GRANT = 'urn:ietf:params:oauth:grant-type:device_code';
/** The default poll interval of RFC 8628. */
const DEVICE_INTERVAL_S = 5;
const UNCONFIRMED: ReadonlyMap<string, Unconfirmed> = new Map([
  ['authorization_pending', 'pending'],
  ['slow_down', 'slow-down'],
]);

export class OidcIdentityProviders extends IdentityProviders {
  readonly issuers: readonly Issuer[];
  private readonly configured: readonly OidcPeopleIssuer[];
  private readonly discoveries = new Discoveries<oidc.Configuration>();

  constructor(
    all: readonly OidcIssuer[],
    private readonly redirectUri: string,
    private readonly proxy?: HttpProxy,
  ) {
    super();
    this.configured = all.filter((issuer) => issuer.kind !== 'workload');
    this.issuers = this.configured.map(({ name, realm, groupsClaim }) => ({
      name,
      realm,
      groupsAreAddresses: groupsClaim === 'email',
    }));
  }

  async begin({ name }: Issuer, { state, nonce, verifier }: LoginChecks): Promise<URL> {
    const configuration = await this.discover(name);
    return oidc.buildAuthorizationUrl(configuration, {
      redirect_uri: this.redirectUri,
      scope: this.find(name).scopes,
      state,
      nonce,
      ...(await challengeOf(verifier)),
    });
  }

  async finish({ name }: Issuer, query: URLSearchParams, checks: LoginChecks): Promise<Person> {
    const configuration = await this.discover(name);
    const back = new URL(this.redirectUri);
    back.search = query.toString();
    try {
      const tokens = await oidc.authorizationCodeGrant(configuration, back, {
        expectedState: checks.state,
        expectedNonce: checks.nonce,
        pkceCodeVerifier: checks.verifier,
        idTokenExpected: true,
      });
      return await this.identify(name, tokens);
    } catch (error) {
      throw this.explain(error, name, 'token', [query.get('code'), checks.verifier]);
    }
  }

  async beginDevice({ name }: Issuer): Promise<DeviceLogin> {
    const configuration = await this.discover(name);
    if (configuration.serverMetadata().device_authorization_endpoint === undefined) {
      throw new DomainError(
        'refused',
        'ISSUER_WITHOUT_DEVICES',
        `the issuer ${name} does not support the device flow`,
      );
    }
    const authorize = async (verifier?: string): Promise<DeviceLogin> => {
      const begun = await oidc.initiateDeviceAuthorization(configuration, {
        scope: this.find(name).scopes,
        ...(verifier !== undefined && (await challengeOf(verifier))),
      });
      return {
        deviceCode: begun.device_code,
        verifier,
        userCode: begun.user_code,
        url: begun.verification_uri,
        expiresInSeconds: begun.expires_in,
        intervalSeconds: begun.interval ?? DEVICE_INTERVAL_S,
      };
    };
    try {
      // RFC 8628 has no PKCE, but Keycloak demands it here too if the client requires it.
      return await authorize().catch((error: unknown) => {
        if (refusalIn(error)?.code !== 'invalid_request') {
          throw error;
        }
        return authorize(oidc.randomPKCECodeVerifier());
      });
    } catch (error) {
      throw this.explain(error, name, 'device authorization');
    }
  }

  async finishDevice({ name }: Issuer, deviceCode: string, verifier?: string): Promise<Person | Unconfirmed> {
    const configuration = await this.discover(name);
    try {
      const tokens = await oidc.genericGrantRequest(configuration, DEVICE_GRANT, {
        device_code: deviceCode,
        ...(verifier !== undefined && { code_verifier: verifier }),
      });
      return await this.identify(name, tokens);
    } catch (error) {
      const unconfirmed = UNCONFIRMED.get(refusalIn(error)?.code ?? '');
      if (unconfirmed !== undefined) {
        return unconfirmed;
      }
      throw this.explain(error, name, 'token', [deviceCode, verifier]);
    }
  }

  /** Reads the issuer's metadata, and redeems a made-up code: an issuer checks the client's secret before the code. */
  async check({ name }: Issuer): Promise<void> {
    const configuration = await this.discover(name);
    const grant = {
      code: 'quorate-doctor',
      redirect_uri: this.redirectUri,
      code_verifier: oidc.randomPKCECodeVerifier(),
    };
    await oidc.genericGrantRequest(configuration, 'authorization_code', grant).catch((error: unknown) => {
      // Issuers differ in what they call a malformed code.
      if (!['invalid_grant', 'invalid_request'].includes(refusalIn(error)?.code ?? '')) {
        throw this.explain(error, name, 'token');
      }
    });
  }

  private explain(
    error: unknown,
    issuer: string,
    step: IssuerRequest['step'],
    secrets: IssuerRequest['secrets'] = [],
  ): DomainError {
    return explainFailure(error, { issuer, step, secrets: [this.find(issuer).clientSecret, ...secrets] });
  }

  private async identify(
    name: string,
    tokens: oidc.TokenEndpointResponse & oidc.TokenEndpointResponseHelpers,
  ): Promise<Person> {
    const issuer = this.find(name);
    const claims = tokens.claims();
    if (claims === undefined) {
      throw new DomainError(
        'unauthenticated',
        'LOGIN_FAILED',
        `the issuer ${name} sent no ID token; its scopes must include openid`,
      );
    }
    const info =
      issuer.userinfo === true
        ? await oidc.fetchUserInfo(await this.discover(name), tokens.access_token, claims.sub)
        : undefined;
    // An email address and its verified flag must come from the same source.
    const { email, email_verified } = claims['email'] === undefined ? { ...info } : claims;
    return personOf(issuer, { ...info, ...claims, email, email_verified });
  }

  private find(name: string): OidcPeopleIssuer {
    const found = this.configured.find((one) => one.name === name);
    if (found === undefined) {
      throw new DomainError('not-found', 'ISSUER_NOT_FOUND', `there is no issuer ${name}`);
    }
    return found;
  }

  /** Signing keys are refreshed automatically. */
  private async discover(name: string): Promise<oidc.Configuration> {
    try {
      return await this.discoveries.get(name, () => this.readMetadata(name));
    } catch (error) {
      throw this.explain(error, name, 'discovery');
    }
  }

  private readMetadata(name: string): Promise<oidc.Configuration> {
    const { url, clientId, clientSecret, clientAuthentication } = this.find(name);
    const method = clientAuthentication ?? (new URL(url).host === 'accounts.google.com' ? 'post' : 'basic');
    const withSecret = method === 'post' ? oidc.ClientSecretPost : oidc.ClientSecretBasic;
    const authentication = clientSecret === undefined ? oidc.None() : withSecret(clientSecret);
    const options = discoveryOptions(url, fetchStandardized(this.proxy));
    return oidc.discovery(new URL(url), clientId, undefined, authentication, options);
  }
}

const challengeOf = async (verifier: string): Promise<Record<string, string>> => ({
  code_challenge: await oidc.calculatePKCECodeChallenge(verifier),
  code_challenge_method: 'S256',
});

/** Google's device authorization response has `verification_url`, where RFC 8628 says `verification_uri`. */
const fetchStandardized =
  (proxy: HttpProxy | undefined): oidc.CustomFetch =>
  async (url, options) => {
    const response = await fetchThrough(proxy, url, options);
    const body = (await response
      .clone()
      .json()
      .catch(() => null)) as Record<string, unknown> | null;
    return response.ok && body?.['verification_url'] !== undefined
      ? Response.json({ verification_uri: body['verification_url'], ...body })
      : response;
  };
