import { createHash, type KeyObject } from 'node:crypto';
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { clusterUrls } from '../../domain/clusters/cluster-urls';
import { DomainError } from '../../domain/shared/errors';
import { Config } from '../../platform/config/config';
import { IssuerRepository } from './issuer.repository';

type JsonWebKey = Readonly<Record<string, string>> & { readonly alg: string };

export interface PublicIssuer {
  readonly url: string;
  /** The key that signs, and during a rotation also its successor or predecessor. */
  readonly keys: readonly JsonWebKey[];
}

export class GetIssuer extends Query<PublicIssuer> {
  constructor(readonly clusterId: string) {
    super();
  }
}

@QueryHandler(GetIssuer)
export class GetIssuerHandler implements IQueryHandler<GetIssuer> {
  constructor(
    private readonly config: Config,
    private readonly issuers: IssuerRepository,
  ) {}

  async execute({ clusterId }: GetIssuer): Promise<PublicIssuer> {
    const keys = await this.issuers.findKeys(clusterId);
    if (keys === undefined) {
      throw new DomainError(
        'not-found',
        'CLUSTER_NOT_FOUND',
        'no cluster with workload identity has this ID',
      );
    }
    return {
      url: clusterUrls(this.config.values.PUBLIC_URL, clusterId).issuer,
      keys: keys.map(toJsonWebKey),
    };
  }
}

function toJsonWebKey(key: KeyObject): JsonWebKey {
  // Kubernetes derives a token's key ID in this way.
  const kid = createHash('sha256')
    .update(key.export({ type: 'spki', format: 'der' }))
    .digest('base64url');
  const alg = key.asymmetricKeyType === 'rsa' ? 'RS256' : 'ES256';
  return { ...(key.export({ format: 'jwk' }) as Record<string, string>), kid, alg, use: 'sig' };
}
