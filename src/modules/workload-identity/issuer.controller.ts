import { Controller, Header, Param } from '@nestjs/common';
import { QueryBus } from '@nestjs/cqrs';
import { ISSUER_CACHE_MS } from '../../domain/rotation/signing-key';
import { SECOND_MS } from '../../domain/shared/units';
import { parsePart } from '../../platform/http/parse-part';
import { Route, type ResponseOf } from '../../platform/http/route';
import { GetIssuer, type PublicIssuer } from './get-issuer.query';
import { getIssuerConfiguration, getIssuerKeys } from './issuer.schemas';

/** Verifiers fetch these documents often. A rotation publishes a new key for this long before it signs. */
const CACHING = `public, max-age=${ISSUER_CACHE_MS / SECOND_MS}`;

@Controller()
export class IssuerController {
  constructor(private readonly queries: QueryBus) {}

  @Route(getIssuerConfiguration)
  @Header('cache-control', CACHING)
  async configuration(@Param() params: unknown): Promise<ResponseOf<typeof getIssuerConfiguration>> {
    const { url, keys } = await this.find(params);
    return {
      issuer: url,
      jwks_uri: `${url}/keys`,
      response_types_supported: ['id_token'],
      subject_types_supported: ['public'],
      id_token_signing_alg_values_supported: [...new Set(keys.map(({ alg }) => alg))],
    };
  }

  @Route(getIssuerKeys)
  @Header('cache-control', CACHING)
  async keys(@Param() params: unknown): Promise<ResponseOf<typeof getIssuerKeys>> {
    return { keys: [...(await this.find(params)).keys] };
  }

  private find(params: unknown): Promise<PublicIssuer> {
    const { clusterId } = parsePart('params', getIssuerKeys.params, params) as { clusterId: string };
    return this.queries.execute(new GetIssuer(clusterId.toLowerCase()));
  }
}
