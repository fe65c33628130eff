/** Builds a remedy, and words it for one reader. */
import type { Remedy } from '../model/remedy';
import { isForViewers, withTenant, type OperatorCommand, type TenantCommand } from './advised-commands';

/** What the tenant is told, although it may be for another side to act. */
export function tellTenant(actor: Remedy['actor'], text: string, command?: TenantCommand): Remedy {
  return command === undefined
    ? { actor, action: text }
    : { actor, action: `${text} ${command}`.trimStart(), command };
}

export const tenantActs = (text: string, command?: TenantCommand): Remedy =>
  tellTenant('tenant', text, command);

/** Sets or replaces what operators are told. */
export function tellOperators<T extends Remedy>(
  remedy: T,
  text: string,
  command?: OperatorCommand,
): Omit<T, 'operatorCommand'> & Remedy {
  const { operatorCommand: _replaced, ...rest } = remedy;
  const told =
    command === undefined
      ? { operatorAction: text }
      : { operatorAction: `${text} ${command}`.trimStart(), operatorCommand: command };
  return { ...rest, actor: remedy.actor, action: remedy.action, ...told };
}

const PLATFORM_ACTS = 'No action needed: the platform runs this machine, and its operators see the problem.';

export const platformActs = (text: string, command?: OperatorCommand): Remedy =>
  tellOperators(tellTenant('platform', PLATFORM_ACTS), text, command);

export const followedBy = (text: string, action: string): string => `${text.replace(/\.$/, '')}. ${action}`;

export interface ReadRemedy {
  readonly actor: Remedy['actor'];
  readonly action: string;
  readonly command: string | null;
}

export function readAsTenant({ actor, action, command }: Remedy, mayChange: boolean): ReadRemedy {
  const needsOther = !mayChange && actor === 'tenant' && command !== undefined && !isForViewers(command);
  return {
    actor,
    action: needsOther ? `This needs a member who can change the cluster. ${action}` : action,
    command: command ?? null,
  };
}

export function readAsOperator(remedy: Remedy, tenant: string, isSuspended: boolean): ReadRemedy {
  const { actor, action, operatorAction, operatorCommand } = remedy;
  const who = isSuspended
    ? 'The tenant cannot act until its suspension is lifted. It has this advice:'
    : 'The tenant must act, and has this advice:';
  const ofTenant = actor === 'tenant' ? `${who} ${action}` : action;
  return {
    actor,
    action: operatorAction === undefined ? ofTenant : withTenant(operatorAction, tenant),
    command: operatorCommand === undefined ? null : withTenant(operatorCommand, tenant),
  };
}
