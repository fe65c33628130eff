/** Caller roles: tenant, cluster-scoped, platform and support session. */

export const TENANT_ROLES = ['guest', 'viewer', 'operator', 'admin'] as const;
export const PLATFORM_ROLES = ['platform-support', 'platform-admin', 'platform-auditor'] as const;
/** Roles of support sessions, never of tokens. `support-operator` applies to elevated clusters. */
export const SUPPORT_ROLES = ['support-viewer', 'support-operator'] as const;
/** The effective roles of a cluster-scoped token. `prefix-operator` is an operator who may also create clusters. */
export const CLUSTER_ROLES = [
  'cluster-guest',
  'cluster-viewer',
  'cluster-operator',
  'prefix-operator',
] as const;
export const TOKEN_ROLES = [...TENANT_ROLES, ...PLATFORM_ROLES] as const;
export const ROLES = [...TOKEN_ROLES, ...CLUSTER_ROLES, ...SUPPORT_ROLES] as const;
export type SupportRole = (typeof SUPPORT_ROLES)[number];
export type TokenRole = (typeof TOKEN_ROLES)[number];
export type AccessRole = (typeof ROLES)[number];

export function isPlatformRole(role: AccessRole): boolean {
  return (PLATFORM_ROLES as readonly AccessRole[]).includes(role);
}

export function isSupportRole(role: AccessRole): boolean {
  return (SUPPORT_ROLES as readonly AccessRole[]).includes(role);
}

export function isGuest(role: AccessRole): boolean {
  return role === 'guest' || role === 'cluster-guest';
}

export function isClusterRole(role: AccessRole): boolean {
  return (CLUSTER_ROLES as readonly AccessRole[]).includes(role);
}
