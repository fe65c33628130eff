import { OidcIdentityProviders } from '../infrastructure/oidc/oidc-identity-providers';
import { OidcWorkloadIssuers } from '../infrastructure/oidc/oidc-workload-issuers';
import type { ConfigValues } from '../platform/config/config';
import { outboundProxy } from '../platform/network/proxy/http-proxy';

export const identityProvidersOf = (values: ConfigValues): OidcIdentityProviders =>
  new OidcIdentityProviders(
    values.OIDC_ISSUERS,
    new URL('/api/v1/auth/callback', values.PUBLIC_URL).href,
    outboundProxy(values),
  );

export const workloadIssuersOf = (values: ConfigValues): OidcWorkloadIssuers =>
  new OidcWorkloadIssuers(values.OIDC_ISSUERS, outboundProxy(values));
