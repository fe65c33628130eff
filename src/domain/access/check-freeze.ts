/**
 * A freeze blocks tenant changes (docs/adr/0023). Reads, cluster access and revocations continue, because they cannot wait
 * for the end of an incident.
 */
import type { AccessKey } from './access-matrix';
import { isPlatformRole, type AccessRole } from './roles';

/** Non-GET requests allowed during a freeze. All others are blocked. */
const GOES_ON: ReadonlySet<string> = new Set([
  'template.validate',
  'template.render',
  'template.preview',
  'template.status',
  'operation.acknowledge',
  'cluster.plan-upgrade',
  'cluster.check',
  'kubeconfig.create',
  'talosconfig.create',
  'support-kubeconfig.create',
  'support-talosconfig.create',
  'sign-in-link.create',
  'backup.download',
  'backup.cancel-restore',
  'cluster.export',
  'access.revoke',
  'access.revoke-all',
  'login.end',
  'token.delete',
  'token.rotate',
  'invitation.revoke',
  'role-binding.delete',
  'webhook.delete',
  'provider-agent.revoke',
  'join-token.revoke',
  'machine-join-token.revoke',
  'support-session.end',
  'support-consent.give',
  'support-consent.withdraw',
]);

export const isHeldByFreeze = (role: AccessRole, { resource, verb }: AccessKey): boolean =>
  !isPlatformRole(role) && !GOES_ON.has(`${resource}.${verb}`);

/** These go on in a freeze, but the restore that may follow a database's loss would discard their effect. */
const DISCARDED: ReadonlySet<string> = new Set([
  'operation.acknowledge',
  'support-consent.give',
  'backup.cancel-restore',
]);

/** A database that has lost changes blocks the operators' changes too (docs/adr/0044). */
export function isHeldByLoss({ resource, verb }: AccessKey): boolean {
  const key = `${resource}.${verb}`;
  return key !== 'tenant.suspend' && (!GOES_ON.has(key) || DISCARDED.has(key));
}
