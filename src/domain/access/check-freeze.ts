/**
 * While staff have frozen the installation, tenants change nothing (docs/adr/0023). They go on looking, getting into what
 * runs, and taking access away: whoever has to shut somebody out cannot wait for the end of an incident.
 */
import type { AccessKey } from './access-matrix';
import { isPlatformRole, type AccessRole } from './roles';

/** Of what is no GET. What is new is held, unless it is written down here. */
const GOES_ON: ReadonlySet<string> = new Set([
  'template.validate',
  'template.render',
  'template.preview',
  'template.status',
  'cluster.plan-upgrade',
  'kubeconfig.create',
  'talosconfig.create',
  'support-kubeconfig.create',
  'support-talosconfig.create',
  'sign-in-link.create',
  'backup.download',
  'token.delete',
  'token.rotate',
  'role-binding.delete',
  'provider-agent.revoke',
  'join-token.revoke',
  'machine-join-token.revoke',
  'support-session.end',
  'support-consent.give',
  'support-consent.withdraw',
]);

export const isHeldByFreeze = (role: AccessRole, { resource, verb }: AccessKey): boolean =>
  !isPlatformRole(role) && !GOES_ON.has(`${resource}.${verb}`);
