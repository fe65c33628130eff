/** The groups in a kubeconfig's certificate. Each begins with `quorate:`, so none can be one of Kubernetes's own. */
import type { Identity } from './choose-binding';
import type { Principal } from './principal';
import type { AccessRole } from './roles';

export const ROLE_GROUPS = {
  admin: 'quorate:admins',
  operator: 'quorate:operators',
  viewer: 'quorate:viewers',
} as const;
/** Its members bypass RBAC. */
export const MASTERS_GROUP = 'system:masters';

/** A login's groups travel in every certificate. */
const MAX_GROUP_BYTES = 3_000;

/** The groups that a login keeps, as `issuer:group`. If they do not all fit, the first in alphabetical order do. */
export function loginGroups({ issuer, groups }: Identity): string[] {
  let bytes = 0;
  return [...new Set(groups)]
    .sort()
    .map((group) => `${issuer}:${group}`)
    .filter(
      (group) =>
        !/\p{Cc}/u.test(group) && (bytes += new TextEncoder().encode(group).length) <= MAX_GROUP_BYTES,
    );
}

/** A guest has none, so only the cluster's own RBAC gives it rights. Staff get no kubeconfig of this kind. */
const GROUP_OF_ROLE: Readonly<Record<AccessRole, string | null>> = {
  admin: ROLE_GROUPS.admin,
  operator: ROLE_GROUPS.operator,
  'cluster-operator': ROLE_GROUPS.operator,
  'prefix-operator': ROLE_GROUPS.operator,
  viewer: ROLE_GROUPS.viewer,
  'cluster-viewer': ROLE_GROUPS.viewer,
  guest: null,
  'cluster-guest': null,
  'platform-admin': null,
  'platform-support': null,
  'platform-auditor': null,
  'support-operator': null,
  'support-viewer': null,
};

/** `bindings-missing`: Quorate has not yet applied its role bindings to the cluster. */
export type Bypass = 'break-glass' | 'bindings-missing';

export interface KubernetesGroups {
  readonly groups: readonly string[];
  /** Why the certificate bypasses RBAC; absent if it does not. */
  readonly bypass?: Bypass;
}

export function kubernetesGroups(
  { role, groups = [] }: Pick<Principal, 'role' | 'groups'>,
  { breakGlass, hasBindings }: { readonly breakGlass: boolean; readonly hasBindings: boolean },
): KubernetesGroups {
  const own = GROUP_OF_ROLE[role];
  const isClusterAdmin = own === ROLE_GROUPS.admin || own === ROLE_GROUPS.operator;
  if (isClusterAdmin && (breakGlass || !hasBindings)) {
    return { groups: [MASTERS_GROUP], bypass: breakGlass ? 'break-glass' : 'bindings-missing' };
  }
  const fromLogin = groups.map((group) => `quorate:group:${group}`);
  return { groups: own === null ? fromLogin : [own, ...fromLogin] };
}
