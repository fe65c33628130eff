import { Injectable } from '@nestjs/common';
import { markDeletedClusters } from '../../database/deleted-clusters';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { admitPreview, admitTokenRole, type TokenMaker } from '../../domain/access/admit-token';
import { endAfter, neededAdmin, type GrantTerms, type ScopedRole } from '../../domain/access/change-role';
import { isPrefix, patternOf } from '../../domain/access/cluster-patterns';
import type { NamedCluster } from '../../domain/access/principal';
import type { TokenRole } from '../../domain/access/roles';
import { DomainError } from '../../domain/shared/errors';
import { ClusterRepository } from '../clusters/cluster.repository';
import { existing } from '../clusters/existing-cluster';
import { TokenRepository } from './token.repository';

export interface GrantRequest {
  readonly role: TokenRole;
  /** Cluster names and prefixes; absent means the whole tenant. */
  readonly clusters?: readonly string[] | undefined;
  readonly ttlSeconds?: number | undefined;
  readonly preview?: boolean | undefined;
}

/** Whatever it omits stays. */
export interface RoleChange {
  readonly role?: TokenRole | undefined;
  /** Cluster names and prefixes; null means the whole tenant. */
  readonly clusters?: readonly string[] | null | undefined;
  /** Null means no end. */
  readonly ttlSeconds?: number | null | undefined;
  readonly preview?: boolean | undefined;
}

export type GrantHolder = 'token' | 'member' | 'invitation';

/** What role bindings, API tokens and invitations share. The transaction must hold `lockAccess`. */
@Injectable()
export class RoleChanges {
  constructor(
    private readonly tokens: TokenRepository,
    private readonly clusters: ClusterRepository,
  ) {}

  /** The terms of a new grant. Throws TOKEN_ROLE_INVALID or CLUSTER_NOT_FOUND. */
  grant(tx: TenantTx, maker: TokenMaker, holder: GrantHolder, request: GrantRequest): Promise<GrantTerms> {
    return this.resolve(tx, maker, holder, { role: request.role, clusters: null, expiresAt: null }, request);
  }

  /** The terms after a change. Throws what `grant` does, or GRANT_CLUSTER_DELETED. */
  async resolve(
    tx: TenantTx,
    maker: TokenMaker,
    holder: GrantHolder,
    from: GrantTerms,
    { role = from.role, clusters: names, ttlSeconds, preview = from.preview ?? false }: RoleChange,
  ): Promise<GrantTerms> {
    admitTokenRole({ maker, role, forClusters: (names === undefined ? from.clusters : names) !== null });
    admitPreview(maker, preview);
    if (names === undefined) {
      await refuseDeadScope(tx, from);
    }
    return {
      role,
      clusters: names === undefined ? from.clusters : names && (await this.findNamed(tx, names)),
      expiresAt: ttlSeconds === undefined ? from.expiresAt : endAfter(ttlSeconds, new Date()),
      preview,
    };
  }

  /** Call it after the write, which the error rolls back. Throws LAST_ADMIN. */
  async refuseLastAdmin(tx: TenantTx, from: GrantTerms, to: GrantTerms): Promise<void> {
    const needed = neededAdmin(from, to, new Date());
    if (needed !== undefined && !(await this.tokens.hasHolder(tx, from.role, needed))) {
      const lasting = needed === 'lasting' ? ' without an end' : '';
      throw new DomainError(
        'refused',
        'LAST_ADMIN',
        `no other valid API token, and no member who has signed in, has the role ${from.role}${lasting}`,
      );
    }
  }

  private async findNamed(tx: TenantTx, names: readonly string[]): Promise<NamedCluster[]> {
    const found = [];
    for (const name of new Set(names)) {
      const { id } = existing(isPrefix(name) ? patternOf(name) : await this.clusters.find(tx, name), name);
      found.push({ id, name });
    }
    return found;
  }
}

/** A change that keeps only deleted clusters would succeed and grant nothing. */
async function refuseDeadScope(tx: TenantTx, grant: ScopedRole): Promise<void> {
  const deleted = (await markDeletedClusters(tx, [grant])).flatMap((one) => one.deletedClusters);
  if (deleted.length === grant.clusters?.length) {
    throw new DomainError(
      'forbidden',
      'GRANT_CLUSTER_DELETED',
      `the role is for ${deleted.join(', ')}, which was deleted`,
      {
        help: 'A role does not pass to a new cluster of the same name. Name its clusters with --cluster, or pass --all-clusters.',
      },
    );
  }
}

export const auditedRole = ({
  role,
  clusters,
  expiresAt,
  preview = false,
}: GrantTerms): Record<string, unknown> => ({
  role,
  clusters: clusters?.map(({ name }) => name) ?? null,
  expiresAt: expiresAt?.toISOString() ?? null,
  preview,
});
