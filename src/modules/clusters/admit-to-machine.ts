/** Checks access by a machine's owner, which the route guard cannot know: only operators may act on platform machines. */
import type { AccessKey } from '../../domain/access/access-matrix';
import { decideAccess } from '../../domain/access/decide-access';
import { isPlatformRole, type AccessRole } from '../../domain/access/roles';
import { DomainError } from '../../domain/shared/errors';
import type { RequestContext } from '../../platform/http/request-context';
import type { ClusterMachineRow, ClusterOverview } from './cluster.repository';

export interface Caller {
  readonly role: AccessRole;
  readonly ownTenant: boolean;
}

export const callerOf = ({ principal, tenant }: Pick<RequestContext, 'principal' | 'tenant'>): Caller => ({
  role: principal.role,
  ownTenant: principal.tenantId === tenant.id,
});

/** Platform operators act only on clusters with a managed control plane. Throws FORBIDDEN. */
export function admitToCluster(caller: Caller, access: AccessKey, { managed, name }: ClusterOverview): void {
  if (isPlatformRole(caller.role) && decideAccess({ ...caller, access, managed }) !== 'allowed') {
    throw new DomainError(
      'forbidden',
      'FORBIDDEN',
      `the control plane of cluster ${name} belongs to the tenant`,
      {
        help: 'Open a support session, with the consent of the tenant: quorate support open.',
      },
    );
  }
}

/** The author of a platform operator's pause. The audit log names the operator. */
export const PLATFORM_OPERATOR = 'a platform operator';

/** A tenant's pause may hold back a deletion or a change, so an operator cannot end or replace it. Throws FORBIDDEN. */
export function admitToPause({ role }: Caller, { name, pause }: ClusterOverview): void {
  if (isPlatformRole(role) && pause !== null && pause.by !== PLATFORM_OPERATOR) {
    throw new DomainError('forbidden', 'FORBIDDEN', `cluster ${name} was paused by its tenant`, {
      help: 'Ask the tenant to resume it, or open an elevated support session.',
    });
  }
}

/** Checks the caller's access to a machine. Throws MANAGED_RESOURCE or FORBIDDEN. */
export function admitToMachine(
  { role, ownTenant }: Caller,
  access: AccessKey,
  machine: ClusterMachineRow,
): void {
  const { managed, name } = machine;
  if (decideAccess({ role, ownTenant, access, managed }) === 'allowed') {
    return;
  }
  throw managed
    ? new DomainError('forbidden', 'MANAGED_RESOURCE', `machine ${name} belongs to the platform`)
    : new DomainError('forbidden', 'FORBIDDEN', `machine ${name} belongs to the tenant`);
}
