import type { Schemas } from '../api/client';

export type Role = Schemas['Token']['role'];

export const ROLE_TEXTS: Readonly<Record<Role, string>> = {
  guest: 'A guest lists clusters and gets kubeconfigs, with only the rights that a cluster’s RBAC gives.',
  viewer: 'A viewer sees clusters and their health, and changes nothing.',
  operator: 'An operator creates, changes and deletes clusters, and gets kubeconfigs.',
  admin: 'An admin runs clusters, manages access and reads the audit log.',
  'platform-auditor': 'An auditor reads the audit logs of all tenants.',
  'platform-support': 'Support staff see the fleet and open read-only support sessions.',
  'platform-admin': 'A platform admin manages tenants, providers, versions and staff.',
};
