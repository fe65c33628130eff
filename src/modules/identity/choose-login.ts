import { hasExpired } from '../../domain/access/change-role';
import { chooseGrant } from '../../domain/access/choose-binding';
import { clusterFlag, isPattern } from '../../domain/access/cluster-patterns';
import { describeClaims } from '../../domain/access/describe-groups';
import { DomainError } from '../../domain/shared/errors';
import type { Person } from '../access/identity-providers';
import type { OfferedRole } from './sign-in.repository';

export interface LoginScope {
  readonly issuer?: string | undefined;
  readonly tenant?: string | undefined;
  /** Limits the login to this cluster and the roles granted on it. */
  readonly cluster?: string | undefined;
}

/** Chooses the login's tenant and roles among the user's own. Errors reveal only tenants in which the user has a role. */
export function chooseLogin(
  offered: readonly OfferedRole[],
  scope: LoginScope,
  refuse: () => DomainError,
): { readonly tenantId: string; readonly bindingIds: readonly string[] } {
  const now = new Date();
  const roles = offered.filter((role) => !hasExpired(role, now));
  const names = [...new Set(roles.map(({ tenantName }) => tenantName))];
  const wanted = scope.tenant ?? (names.length === 1 ? names[0] : undefined);
  if (wanted === undefined && names.length > 1) {
    throw new DomainError('refused', 'LOGIN_TENANT_NEEDED', `specify a tenant: ${names.join(', ')}`);
  }
  const there = roles.filter(({ tenantName }) => tenantName === wanted);
  const restsOn = chooseGrant(there, scope.cluster)?.restsOn ?? [];
  const [first] = restsOn;
  if (first === undefined) {
    throw refuseDeleted(there, scope) ?? refuseEnded(offered, scope, now) ?? refuse();
  }
  return { tenantId: first.tenantId, bindingIds: restsOn.map(({ id }) => id) };
}

/** A role that names a wanted cluster and still grants nothing is for a deleted one. */
function refuseDeleted(roles: readonly OfferedRole[], { cluster }: LoginScope): DomainError | undefined {
  for (const { issuer, group, role, granted } of roles) {
    const names = (granted ?? []).map(({ name }) => name);
    const deleted = (granted ?? [])
      .filter((one) => !isPattern(one) && (cluster === undefined || one.name === cluster))
      .map(({ name }) => name);
    if (deleted.length > 0) {
      const member = `${issuer}:${group}`;
      return new DomainError(
        'forbidden',
        'GRANT_CLUSTER_DELETED',
        `the role of ${member} is for ${deleted.join(', ')}, which was deleted; an admin can grant it on existing clusters: quorate member set-role ${member} ${role} ${clusterFlag(names)}`,
      );
    }
  }
  return undefined;
}

function refuseEnded(
  roles: readonly OfferedRole[],
  { tenant }: LoginScope,
  now: Date,
): DomainError | undefined {
  const ended = roles.find(
    (one) => hasExpired(one, now) && (tenant === undefined || one.tenantName === tenant),
  );
  if (ended === undefined) {
    return undefined;
  }
  const member = `${ended.issuer}:${ended.group}`;
  return new DomainError(
    'forbidden',
    'LOGIN_NOT_ALLOWED',
    `the role of ${member} in tenant ${ended.tenantName} ended at ${ended.expiresAt?.toISOString() ?? ''}; an admin can extend it: quorate member set-role ${member} ${ended.role} --ttl 1d`,
  );
}

export function refuseLogin(person: Person, { tenant, cluster }: LoginScope): DomainError {
  const where = tenant === undefined ? 'any tenant' : `tenant ${tenant}`;
  const what = cluster === undefined ? 'a role' : `a role scoped to cluster ${cluster}`;
  return new DomainError(
    'forbidden',
    'LOGIN_NOT_ALLOWED',
    `none of your groups has ${what} in ${where}; ${describeClaims(person)}`,
    { cause: new Error(`the user is ${person.issuer}:${person.address ?? person.sub}`) },
  );
}
