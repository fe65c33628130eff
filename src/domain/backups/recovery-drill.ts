/** A recovery drill is a restored copy of an installation that must not affect the original (docs/adr/0046). */
import type { AccessKey } from '../access/access-matrix';
import { DomainError } from '../shared/errors';

export const DRILL_NOTICE =
  'This installation is a recovery drill. It serves only the API and the console, writes to no backup store or bucket, and contacts no machine, provider or webhook.';

/** @param action what was asked for, such as "contact a machine". */
export const refusalInDrill = (action: string): DomainError =>
  new DomainError('refused', 'RECOVERY_DRILL', `this installation is a recovery drill, and cannot ${action}`);

/** Changes to these resources decide who may use the drill, and have no effect outside its database. */
const LOCAL_RESOURCES: ReadonlySet<string> = new Set([
  'access',
  'tenant',
  'token',
  'invitation',
  'role-binding',
  'login',
  'sign-in-link',
  'support-session',
  'support-consent',
]);

/** These requests only read, although their method is not GET. */
const READS: ReadonlySet<string> = new Set([
  'template.validate',
  'template.render',
  'template.preview',
  'template.status',
  'cluster.plan-upgrade',
  'backup.download',
]);

/**
 * Whether a drill refuses a request whose method is not GET. No worker would carry out a change, and a credential for a
 * cluster would work on the original's cluster, without a record in the original's audit log.
 */
export const isRefusedInDrill = ({ resource, verb }: AccessKey): boolean =>
  !LOCAL_RESOURCES.has(resource) && !READS.has(`${resource}.${verb}`);
