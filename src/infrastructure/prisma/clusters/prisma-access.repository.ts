import type { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { millis, TOKEN_SECRETS } from '../../../database/token-secrets';
import type { TokenStanding } from '../../../domain/access/kubeconfig-grant';
import { trustedBundle } from '../../../domain/machine-config/secrets/rotate-cas';
import {
  AccessRepository,
  type ClusterStanding,
  type Standings,
  type WantedStandings,
} from '../../../gateways/kube/access.repository';
import { Prisma } from '../../../generated/prisma/client';
import type { UncheckedCredentials } from '../../../modules/access/unchecked-credentials';
import type { SecretRepository } from '../../../reconcile/ports/secret.repository';
import { readClusterSecrets } from '../../secrets/stored-cluster-secrets';

interface Row {
  readonly unchecked: string | null;
  readonly tokens: Readonly<Record<string, TokenStanding>> | null;
  readonly clusters: Readonly<Record<string, ClusterStanding>> | null;
}

/** A kubeconfig lasts a day at most, and issuing it counts as a use of its token. */
const MAY_HAVE_KUBECONFIG = Prisma.sql`k.last_used_at > now() - interval '25 hours'`;

export class PrismaAccessRepository extends AccessRepository {
  private confirmed: string | undefined;

  constructor(
    private readonly prisma: SystemPrisma,
    private readonly secrets: SecretRepository,
    private readonly credentials: UncheckedCredentials,
  ) {
    super();
  }

  async read(wanted: WantedStandings): Promise<Standings> {
    const { confirmed } = this;
    const { unchecked, tokens, clusters } = await this.query(wanted);
    if (unchecked !== null && unchecked !== confirmed) {
      await this.credentials.confirm(unchecked);
      this.confirmed = unchecked;
      // A worker may have repeated a lost revocation meanwhile.
      return this.read(wanted);
    }
    return {
      tokens: new Map(Object.entries(tokens ?? {})),
      clusters: new Map(Object.entries(clusters ?? {})),
    };
  }

  async trustedCas(clusterId: string): Promise<string> {
    return trustedBundle(await readClusterSecrets(this.secrets, clusterId), 'k8s');
  }

  private async query({ tokenIds, endpointHosts, all }: WantedStandings): Promise<Row> {
    const isListed = Prisma.sql`k.id = ANY(${tokenIds}::uuid[])`;
    const tokens = all ? Prisma.sql`(${isListed} OR ${MAY_HAVE_KUBECONFIG})` : isListed;
    const clusters = all ? Prisma.empty : Prisma.sql`WHERE c.endpoint_host = ANY(${endpointHosts}::text[])`;
    const [row] = await this.prisma.$queryRaw<[Row]>`
      WITH tokens AS (
        SELECT k.id, k.tenant_id, k.expires_at, ${TOKEN_SECRETS} AS secrets
        FROM api_tokens k JOIN tenants t ON t.id = k.tenant_id
        WHERE ${tokens} AND k.revoked_at IS NULL AND t.deleted_at IS NULL
          AND coalesce(t.suspension, 'null') = 'null'
      )
      SELECT (SELECT incarnation FROM unchecked_database) AS unchecked,
        (SELECT json_object_agg(k.id, json_build_object(
           'expiresAt', ${millis('k.expires_at')},
           'secrets', k.secrets,
           'browserSessions', ARRAY(
             SELECT json_build_object('id', b.id, 'origin', CASE WHEN b.secret_id IS NULL
               THEN json_build_object('openedAt', ${millis('b.opened_at')})
               ELSE json_build_object('secretId', b.secret_id) END)
             FROM browser_sessions b
             WHERE b.tenant_id = k.tenant_id AND b.token_id = k.id AND b.expires_at > now())))
         FROM tokens k) AS tokens,
        (SELECT json_object_agg(c.endpoint_host, json_build_object(
           'id', c.id, 'isDeleting', c.delete_requested_at IS NOT NULL, 'secretsRevision', s.revision))
         FROM clusters c JOIN secrets s ON s.name = 'cluster:' || c.id
           AND s.tenant_id = (SELECT id FROM tenants WHERE kind = 'platform')
         ${clusters}) AS clusters`;
    return row;
  }
}
