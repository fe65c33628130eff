/** Which entries of a tenant's audit log the platform's log has too, and in what form. */
import { auditDetailForOperators, isOfPlatform } from './audit-entries';
import { READ_ACTIONS } from '../audit/audit-reads';

interface Entry {
  readonly actor: string;
  readonly action: string;
  readonly object: string;
  readonly detail?: Readonly<Record<string, unknown>>;
}

/** These objects have an ID, or name their tenant already. */
const UNIQUE_OBJECT = /^(tenant|support-session|invitation|role-binding)\//;

/** Such an actor ends in the tenant's name. */
const isSupport = (actor: string): boolean => actor.startsWith('support:');

/** Every change by the platform, and everything about a support session, including its reads and its end by the tenant. */
export const belongsInPlatformLog = ({ actor, action }: Entry): boolean =>
  isSupport(actor) ||
  action.startsWith('support-session.') ||
  (isOfPlatform(actor) && !READ_ACTIONS.includes(action));

/** The copy names the tenant, and has no more detail than operators may read in the tenant's own log. */
export function platformCopy<T extends Entry>(
  entry: T,
  tenant: { readonly id: string; readonly name: string },
): T {
  const { actor, object, detail = {} } = entry;
  return {
    ...entry,
    object: isSupport(actor) || UNIQUE_OBJECT.test(object) ? object : `tenant/${tenant.name}/${object}`,
    detail: { ...auditDetailForOperators(actor, detail), tenant: tenant.id },
  };
}
