import { Injectable } from '@nestjs/common';
import { markDeletedClusters } from '../../database/deleted-clusters';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { admitTokenRole, type TokenMaker } from '../../domain/access/admit-token';
import { endsAdmin, type ScopedRole } from '../../domain/access/change-role';
import type { TokenRole } from '../../domain/access/roles';
import { DomainError } from '../../domain/shared/errors';
import { ClusterRepository } from '../clusters/cluster.repository';
import { findNamed } from '../clusters/existing-cluster';
import { TokenRepository } from './token.repository';

/** Whatever it omits stays. */
export interface RoleChange {
  readonly role?: TokenRole | undefined;
  /** Cluster names; null means the whole tenant. */
  readonly clusters?: readonly string[] | null | undefined;
}

/** What the changes of a role binding and of an API token share. The transaction must hold `lockAccess`. */
@Injectable()
export class RoleChanges {
  constructor(
    private readonly tokens: TokenRepository,
    private readonly clusters: ClusterRepository,
  ) {}

  /** The role and scope after the change. Throws TOKEN_ROLE_INVALID, CLUSTER_NOT_FOUND or GRANT_CLUSTER_DELETED. */
  async resolve(tx: TenantTx, maker: TokenMaker, from: ScopedRole, change: RoleChange): Promise<ScopedRole> {
    const { role = from.role, clusters: names } = change;
    if (names === undefined) {
      await refuseDeadScope(tx, from);
    }
    const clusters =
      names === undefined ? from.clusters : names && (await findNamed(this.clusters, tx, names));
    admitTokenRole({ maker, role, forClusters: clusters !== null });
    return { role, clusters: clusters?.map(({ id, name }) => ({ id, name })) ?? null };
  }

  /** Call it after the write, which the error rolls back. Throws LAST_ADMIN. */
  async refuseLastAdmin(tx: TenantTx, from: ScopedRole, to: ScopedRole): Promise<void> {
    if (endsAdmin(from, to) && !(await this.tokens.hasLastingHolder(tx, from.role))) {
      throw new DomainError(
        'refused',
        'LAST_ADMIN',
        `no other member or valid API token has the role ${from.role}`,
      );
    }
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

export const auditedRole = ({ role, clusters }: ScopedRole): Record<string, unknown> => ({
  role,
  clusters: clusters?.map(({ name }) => name) ?? null,
});
