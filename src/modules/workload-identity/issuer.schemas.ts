import { z } from 'zod';
import { declareRoute } from '../../platform/http/route';

const params = z.strictObject({ clusterId: z.guid() });

export const getIssuerConfiguration = declareRoute({
  id: 'getIssuerConfiguration',
  method: 'GET',
  path: 'issuers/{clusterId}/.well-known/openid-configuration',
  tag: 'Clusters',
  summary: 'Gets the OpenID Connect discovery document of a cluster with workload identity',
  access: 'public',
  params,
  response: z
    .strictObject({
      issuer: z.string(),
      jwks_uri: z.string(),
      response_types_supported: z.array(z.string()),
      subject_types_supported: z.array(z.string()),
      id_token_signing_alg_values_supported: z.array(z.string()),
    })
    .meta({ id: 'IssuerConfiguration' }),
});

export const getIssuerKeys = declareRoute({
  id: 'getIssuerKeys',
  method: 'GET',
  path: 'issuers/{clusterId}/keys',
  tag: 'Clusters',
  summary: "Gets the public key that verifies a cluster's service-account tokens",
  access: 'public',
  params,
  response: z.strictObject({ keys: z.array(z.record(z.string(), z.string())) }).meta({ id: 'IssuerKeys' }),
});
