/** The roles allowed for each resource and verb. Anything not listed is denied. */
import type { AccessRole } from './roles';

/**
 * own: the token's tenant. any: every tenant. Tenant tokens never get `any`; operators access tenant objects only through
 * support sessions.
 */
export type Reach = 'own' | 'any';

export interface AccessRow {
  readonly resource: string;
  readonly verb: string;
  readonly reach: Readonly<Partial<Record<AccessRole, Reach>>>;
  /** Access to platform-owned objects in a tenant's cluster. Defaults to `reach`. */
  readonly managed?: Readonly<Partial<Record<AccessRole, Reach>>>;
  /** The right `preview` admits any role of the tenant too. */
  readonly byPreviewRight?: true;
}

const everyone = { viewer: 'own', operator: 'own', admin: 'own' } as const;
const operators = { operator: 'own', admin: 'own' } as const;
/** Roles for cluster resources. The database limits a cluster-scoped token to its own clusters. */
const clusterOperators = { ...operators, 'cluster-operator': 'own', 'prefix-operator': 'own' } as const;
const clusterReaders = { ...everyone, ...clusterOperators, 'cluster-viewer': 'own' } as const;
/** A guest logs in, lists its clusters and gets their kubeconfigs. No other group here includes it. */
const guests = { guest: 'own', 'cluster-guest': 'own' } as const;
/** Cluster readers, plus support sessions on that cluster. */
const readers = { ...clusterReaders, 'support-viewer': 'own', 'support-operator': 'own' } as const;
/** Cluster operators, plus elevated support sessions. */
const handlers = { ...clusterOperators, 'support-operator': 'own' } as const;
const support = { 'support-viewer': 'own', 'support-operator': 'own' } as const;
const admins = { admin: 'own' } as const;
const platformRoles = { 'platform-support': 'any', 'platform-admin': 'any' } as const;
/** Operators may act on platform-owned objects in a tenant's cluster. */
const managedAdmins = { 'platform-admin': 'any' } as const;
/** Read-only access to all audit logs. */
const auditors = { 'platform-admin': 'any', 'platform-auditor': 'any' } as const;
const operatorsOwn = { 'platform-support': 'own', 'platform-admin': 'own' } as const;

export const ACCESS_MATRIX = [
  { resource: 'tenant', verb: 'list', reach: { ...guests, ...readers, ...platformRoles, ...auditors } },
  { resource: 'tenant', verb: 'get', reach: { ...guests, ...readers, ...platformRoles, ...auditors } },
  { resource: 'tenant', verb: 'create', reach: { 'platform-admin': 'any' } },
  { resource: 'tenant', verb: 'suspend', reach: { 'platform-admin': 'any' } },
  { resource: 'tenant', verb: 'resume', reach: { 'platform-admin': 'any' } },
  { resource: 'tenant', verb: 'configure', reach: { 'platform-admin': 'any' } },
  { resource: 'tenant', verb: 'delete', reach: { 'platform-admin': 'any' } },

  // In another tenant, platform admins invite only the first admin, and see only those invitations.
  { resource: 'invitation', verb: 'list', reach: { ...admins, 'platform-admin': 'any' } },
  { resource: 'invitation', verb: 'create', reach: { ...admins, 'platform-admin': 'any' } },
  { resource: 'invitation', verb: 'revoke', reach: { ...admins, 'platform-admin': 'any' } },

  { resource: 'quota', verb: 'get', reach: { ...everyone, ...platformRoles } },
  { resource: 'quota', verb: 'write', reach: { 'platform-admin': 'any' } },
  { resource: 'quota-defaults', verb: 'get', reach: operatorsOwn },
  { resource: 'quota-defaults', verb: 'write', reach: { 'platform-admin': 'own' } },

  // Platform admins see and end the access to every tenant. That gives them none: see plan-revocation.ts.
  { resource: 'access', verb: 'list', reach: { ...admins, 'platform-admin': 'any' } },
  { resource: 'access', verb: 'revoke', reach: { ...admins, 'platform-admin': 'any' } },
  { resource: 'access', verb: 'list-all', reach: { 'platform-admin': 'own' } },
  { resource: 'access', verb: 'revoke-all', reach: { 'platform-admin': 'own' } },

  { resource: 'token', verb: 'list', reach: { ...admins, 'platform-admin': 'own' } },
  // Platform admins create only admin tokens in another tenant: see admit-token.ts.
  { resource: 'token', verb: 'create', reach: { ...admins, 'platform-admin': 'any' } },
  { resource: 'token', verb: 'rotate', reach: { ...admins, 'platform-admin': 'own' } },
  { resource: 'token', verb: 'reissue', reach: { ...admins, 'platform-admin': 'own' } },
  { resource: 'token', verb: 'update', reach: { ...admins, 'platform-admin': 'own' } },
  { resource: 'token', verb: 'delete', reach: { ...admins, 'platform-admin': 'own' } },

  // Any role may create a sign-in link, because it signs in only its creator.
  {
    resource: 'sign-in-link',
    verb: 'create',
    reach: { ...guests, ...clusterReaders, ...operatorsOwn, 'platform-auditor': 'own' },
  },

  {
    resource: 'login',
    verb: 'end',
    reach: { ...guests, ...clusterReaders, ...operatorsOwn, 'platform-auditor': 'own' },
  },

  { resource: 'role-binding', verb: 'list', reach: { ...admins, 'platform-admin': 'own' } },
  { resource: 'role-binding', verb: 'create', reach: { ...admins, 'platform-admin': 'own' } },
  { resource: 'role-binding', verb: 'update', reach: { ...admins, 'platform-admin': 'own' } },
  { resource: 'role-binding', verb: 'delete', reach: { ...admins, 'platform-admin': 'own' } },

  // All tenant members see support sessions. Platform operators open them; only platform admins elevate them.
  { resource: 'support-session', verb: 'list', reach: { ...everyone, ...platformRoles, ...auditors } },
  { resource: 'support-session', verb: 'open', reach: platformRoles },
  { resource: 'support-session', verb: 'elevate', reach: { 'platform-admin': 'any' } },
  { resource: 'support-session', verb: 'end', reach: { ...admins, ...platformRoles } },
  { resource: 'support-consent', verb: 'get', reach: { ...everyone, ...platformRoles } },
  { resource: 'support-consent', verb: 'give', reach: admins },
  { resource: 'support-consent', verb: 'withdraw', reach: admins },
  // A bundle has only the sections that its caller may read. `explain` adds the planner's snapshot and the step log.
  { resource: 'support-bundle', verb: 'get', reach: readers, managed: { ...readers, ...platformRoles } },
  { resource: 'support-bundle', verb: 'explain', reach: support },

  { resource: 'template', verb: 'validate', reach: clusterReaders, byPreviewRight: true },
  { resource: 'template', verb: 'render', reach: clusterReaders },
  // Viewers cannot preview, because a preview shows the cluster's patches.
  { resource: 'template', verb: 'preview', reach: clusterOperators, byPreviewRight: true },
  { resource: 'template', verb: 'status', reach: clusterReaders },
  // Viewers cannot export: patches may hold secrets, and an export does not redact them.
  { resource: 'template', verb: 'export', reach: clusterOperators },
  { resource: 'template', verb: 'sync', reach: clusterOperators },
  { resource: 'template', verb: 'delete', reach: clusterOperators },

  // The database lets a cluster-scoped caller create only the names that its patterns cover.
  { resource: 'cluster', verb: 'create', reach: { ...operators, 'prefix-operator': 'own' } },
  { resource: 'cluster', verb: 'list', reach: { ...guests, ...readers } },
  { resource: 'cluster', verb: 'get', reach: readers },
  { resource: 'cluster', verb: 'explain', reach: readers, managed: { ...readers, ...platformRoles } },
  { resource: 'cluster', verb: 'list-upgrades', reach: readers },
  { resource: 'cluster', verb: 'pause', reach: handlers, managed: { ...handlers, ...managedAdmins } },
  { resource: 'cluster', verb: 'resume', reach: handlers, managed: { ...handlers, ...managedAdmins } },
  { resource: 'cluster', verb: 'get-upgrade', reach: readers },
  { resource: 'cluster', verb: 'plan-upgrade', reach: clusterReaders },
  { resource: 'cluster', verb: 'start-upgrade', reach: clusterOperators },
  { resource: 'cluster', verb: 'postpone-upgrade', reach: clusterOperators },
  {
    resource: 'cluster',
    verb: 'release-upgrade',
    reach: clusterOperators,
    managed: { ...clusterOperators, ...managedAdmins },
  },
  { resource: 'cluster', verb: 'pause-upgrade', reach: handlers },
  { resource: 'cluster', verb: 'resume-upgrade', reach: handlers },
  { resource: 'cluster', verb: 'abort-upgrade', reach: handlers },
  // Platform admins retry only the platform's own halts: see operator-retry.ts.
  { resource: 'cluster', verb: 'retry-upgrade', reach: handlers, managed: { ...handlers, ...managedAdmins } },
  { resource: 'cluster', verb: 'scale', reach: clusterOperators },
  { resource: 'cluster', verb: 'rotate-ca', reach: clusterOperators },
  // A check creates pods in the cluster.
  { resource: 'cluster', verb: 'check', reach: clusterOperators },
  { resource: 'cluster', verb: 'delete', reach: clusterOperators },
  // Only while the tenant is suspended, when its members cannot delete a cluster.
  { resource: 'cluster', verb: 'terminate', reach: { 'platform-admin': 'any' } },
  { resource: 'cluster', verb: 'extend', reach: clusterOperators },
  { resource: 'cluster', verb: 'protect', reach: clusterOperators },
  { resource: 'cluster', verb: 'unprotect', reach: clusterOperators },
  { resource: 'cluster-machine', verb: 'list', reach: readers },
  { resource: 'cluster-machine', verb: 'lock', reach: handlers, managed: {} },
  { resource: 'cluster-machine', verb: 'unlock', reach: handlers, managed: {} },
  { resource: 'cluster-machine', verb: 'keep', reach: handlers, managed: managedAdmins },
  { resource: 'cluster-machine', verb: 'unkeep', reach: handlers, managed: managedAdmins },
  { resource: 'cluster-machine', verb: 'force-end', reach: handlers, managed: managedAdmins },
  { resource: 'cluster-machine', verb: 'remediate', reach: handlers, managed: managedAdmins },
  { resource: 'cluster-machine', verb: 'repair', reach: {}, managed: managedAdmins },
  { resource: 'control-plane', verb: 'get', reach: {}, managed: platformRoles },
  { resource: 'control-plane', verb: 'move', reach: {}, managed: managedAdmins },
  { resource: 'control-plane', verb: 'defragment', reach: {}, managed: managedAdmins },
  { resource: 'control-plane', verb: 'override-window', reach: {}, managed: managedAdmins },
  { resource: 'kubeconfig', verb: 'create', reach: { ...guests, ...clusterReaders } },
  { resource: 'talosconfig', verb: 'create', reach: clusterReaders },
  { resource: 'support-talosconfig', verb: 'create', reach: support },
  { resource: 'support-kubeconfig', verb: 'create', reach: { 'support-operator': 'own' } },
  // Checked by the API proxies. Only support sessions reach managed machines, and read-only.
  { resource: 'kubernetes-api', verb: 'read', reach: { 'support-operator': 'own' } },
  { resource: 'talos-api', verb: 'read', reach: clusterReaders, managed: support },
  { resource: 'talos-api', verb: 'operate', reach: clusterOperators, managed: {} },

  { resource: 'metrics', verb: 'get', reach: readers, managed: { ...readers, ...platformRoles } },
  { resource: 'metrics', verb: 'discover', reach: clusterReaders },
  // Logs can quote requests and the names of Secrets, which viewers cannot see. An operator's reads are audited.
  {
    resource: 'logs',
    verb: 'get',
    reach: { ...clusterOperators, ...support },
    managed: { ...clusterOperators, ...support, ...platformRoles },
  },
  { resource: 'usage', verb: 'get', reach: { ...everyone, ...platformRoles } },

  { resource: 'backup', verb: 'list', reach: clusterReaders },
  {
    resource: 'backup',
    verb: 'create',
    reach: clusterOperators,
    managed: { ...clusterOperators, ...managedAdmins },
  },
  // Viewers cannot restore: a restore causes downtime and data loss. Platform admins can only while the cluster is down.
  {
    resource: 'backup',
    verb: 'restore',
    reach: clusterOperators,
    managed: { ...clusterOperators, ...managedAdmins },
  },
  // Platform admins cancel only a restore that one of them requested.
  {
    resource: 'backup',
    verb: 'cancel-restore',
    reach: clusterOperators,
    managed: { ...clusterOperators, ...managedAdmins },
  },
  // A snapshot bypasses Kubernetes RBAC. Those of managed control planes leave only in an export.
  { resource: 'backup', verb: 'download', reach: admins, managed: {} },
  // It also needs the operator's consent: see export-policy.ts.
  { resource: 'cluster', verb: 'export', reach: admins },
  { resource: 'backup-bucket', verb: 'get', reach: admins },
  { resource: 'backup-bucket', verb: 'set', reach: admins },
  { resource: 'backup-bucket', verb: 'remove', reach: admins },

  // A webhook's URL can hold a credential, so only admins read webhooks.
  { resource: 'webhook', verb: 'list', reach: { ...admins, 'platform-admin': 'own' } },
  { resource: 'webhook', verb: 'get', reach: { ...admins, 'platform-admin': 'own' } },
  { resource: 'webhook', verb: 'create', reach: { ...admins, 'platform-admin': 'own' } },
  { resource: 'webhook', verb: 'update', reach: { ...admins, 'platform-admin': 'own' } },
  { resource: 'webhook', verb: 'delete', reach: { ...admins, 'platform-admin': 'own' } },
  { resource: 'webhook', verb: 'test', reach: { ...admins, 'platform-admin': 'own' } },

  { resource: 'machine', verb: 'list', reach: everyone },
  { resource: 'machine', verb: 'label', reach: operators },
  { resource: 'machine', verb: 'delete', reach: operators },
  { resource: 'machine', verb: 'read-log', reach: operators },
  { resource: 'machine-join-token', verb: 'list', reach: admins },
  { resource: 'machine-join-token', verb: 'create', reach: admins },
  { resource: 'machine-join-token', verb: 'revoke', reach: admins },
  // An operator for a prefix lists only the classes that the platform offers.
  { resource: 'machine-class', verb: 'list', reach: { ...everyone, 'prefix-operator': 'own' } },
  { resource: 'machine-class', verb: 'get', reach: everyone },
  { resource: 'machine-class', verb: 'create', reach: operators },
  { resource: 'machine-class', verb: 'delete', reach: operators },
  { resource: 'offered-class', verb: 'list', reach: operatorsOwn },
  { resource: 'offered-class', verb: 'write', reach: { 'platform-admin': 'own' } },

  { resource: 'provider', verb: 'list', reach: { ...everyone, ...operatorsOwn } },
  { resource: 'provider', verb: 'create', reach: { ...admins, 'platform-admin': 'own' } },
  { resource: 'provider', verb: 'set-isolation', reach: { ...admins, 'platform-admin': 'own' } },
  { resource: 'provider', verb: 'delete', reach: admins },
  { resource: 'placement', verb: 'update', reach: { 'platform-admin': 'own' } },
  { resource: 'placement', verb: 'delete', reach: { 'platform-admin': 'own' } },
  { resource: 'provider-agent', verb: 'list', reach: { ...admins, ...operatorsOwn } },
  { resource: 'provider-agent', verb: 'revoke', reach: { ...admins, 'platform-admin': 'own' } },
  { resource: 'join-token', verb: 'list', reach: { ...admins, 'platform-admin': 'own' } },
  { resource: 'join-token', verb: 'create', reach: { ...admins, 'platform-admin': 'own' } },
  { resource: 'join-token', verb: 'revoke', reach: { ...admins, 'platform-admin': 'own' } },

  { resource: 'stuck-object', verb: 'list', reach: readers },
  { resource: 'stuck-object', verb: 'list-all', reach: operatorsOwn },
  // The fleet view shows names, states and reasons of all clusters, but no contents.
  { resource: 'fleet', verb: 'get', reach: operatorsOwn },
  // Only of the machines that the platform runs. Each read is audited.
  { resource: 'kernel-log', verb: 'list', reach: operatorsOwn },
  { resource: 'kernel-log', verb: 'get', reach: operatorsOwn },
  // A fleet upgrade affects all tenants' clusters, within each tenant's policy.
  { resource: 'fleet-upgrade', verb: 'start', reach: { 'platform-admin': 'own' } },
  { resource: 'fleet-upgrade', verb: 'pause', reach: { 'platform-admin': 'own' } },
  { resource: 'fleet-upgrade', verb: 'resume', reach: { 'platform-admin': 'own' } },
  { resource: 'fleet-upgrade', verb: 'abort', reach: { 'platform-admin': 'own' } },
  { resource: 'remediation-breaker', verb: 'release', reach: { 'platform-admin': 'own' } },
  { resource: 'installation', verb: 'get', reach: operatorsOwn },
  // Users blocked by a freeze can read its reason.
  { resource: 'freeze', verb: 'get', reach: { ...readers, ...operatorsOwn, 'platform-auditor': 'own' } },
  { resource: 'freeze', verb: 'set', reach: { 'platform-admin': 'own' } },
  { resource: 'freeze', verb: 'end', reach: { 'platform-admin': 'own' } },
  { resource: 'operation', verb: 'list', reach: readers },
  { resource: 'operation', verb: 'acknowledge', reach: clusterOperators },
  // Of a tenant's operations, platform admins may read only those that one of them requested.
  { resource: 'operation', verb: 'get', reach: readers, managed: { ...readers, ...managedAdmins } },
  // Platform admins read only the part of a cluster's timeline that concerns its machines: see operator-events.ts.
  { resource: 'event', verb: 'list', reach: readers, managed: { ...readers, ...managedAdmins } },
  // Only the tenant's admins and the platform can read the audit log.
  { resource: 'audit', verb: 'list', reach: { ...admins, ...auditors } },
  { resource: 'audit', verb: 'export', reach: { ...admins, ...auditors } },
  { resource: 'audit', verb: 'verify', reach: { ...admins, ...auditors } },
  { resource: 'change', verb: 'watch', reach: readers },
  { resource: 'options', verb: 'get', reach: { ...readers, ...operatorsOwn } },
  { resource: 'size', verb: 'list', reach: operatorsOwn },
  { resource: 'size', verb: 'write', reach: { 'platform-admin': 'own' } },
  { resource: 'standby-pool', verb: 'list', reach: operatorsOwn },
  { resource: 'standby-pool', verb: 'write', reach: { 'platform-admin': 'own' } },
  { resource: 'release', verb: 'list', reach: { ...readers, ...operatorsOwn } },
  { resource: 'release', verb: 'write', reach: { 'platform-admin': 'own' } },
  { resource: 'release', verb: 'withdraw', reach: { 'platform-admin': 'own' } },
  { resource: 'release', verb: 'restore', reach: { 'platform-admin': 'own' } },
  { resource: 'version-policy', verb: 'get', reach: platformRoles },
  { resource: 'version-policy', verb: 'write', reach: { 'platform-admin': 'any' } },
] as const satisfies readonly AccessRow[];

type Row = (typeof ACCESS_MATRIX)[number];
export type AccessKey = {
  [R in Row as R['resource']]: { readonly resource: R['resource']; readonly verb: R['verb'] };
}[Row['resource']];

export function findAccessRow(key: {
  readonly resource: string;
  readonly verb: string;
}): AccessRow | undefined {
  return ROWS_BY_RESOURCE.get(key.resource)?.find((row) => row.verb === key.verb);
}

const ROWS_BY_RESOURCE = new Map<string, readonly AccessRow[]>(
  ACCESS_MATRIX.map(({ resource }) => [resource, ACCESS_MATRIX.filter((row) => row.resource === resource)]),
);
