import { OidcIdentityProviders } from '../infrastructure/oidc/oidc-identity-providers';
import type { ConfigValues } from '../platform/config/config';
import { outboundProxy } from '../platform/network/proxy/http-proxy';

export const identityProvidersOf = (values: ConfigValues): OidcIdentityProviders =>
  new OidcIdentityProviders(
    values.OIDC_ISSUERS,
    new URL('/api/v1/auth/callback', values.PUBLIC_URL).href,
    outboundProxy(values),
  );
