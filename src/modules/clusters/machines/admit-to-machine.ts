/** Checks access by a machine's owner, which the route guard cannot know: only operators may act on platform machines. */
import type { AccessKey } from '../../../domain/access/access-matrix';
import { decideAccess } from '../../../domain/access/decide-access';
import { isPlatformRole, type AccessRole } from '../../../domain/access/roles';
import { DomainError } from '../../../domain/shared/errors';
import type { RequestContext } from '../../../platform/http/request-context';
import type { ClusterMachineRow, ClusterOverview, ClusterRow } from '../cluster-rows';
import { refuseOthersPause } from '../evaluate-cluster-actions';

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

/** Throws FORBIDDEN if the cluster's pause is not the caller's to end or replace. */
export function admitToPause({ role }: Caller, cluster: ClusterOverview): void {
  const refusal = refuseOthersPause(cluster, role);
  if (refusal !== undefined) {
    throw new DomainError('forbidden', refusal.code, refusal.reason, {
      help: isPlatformRole(role)
        ? 'Ask the tenant to resume it, or open an elevated support session.'
        : 'Ask the platform operator to resume it.',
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

/** An offered worker is the tenant's to use, but a deletion by a reused ID could hit any VM of the platform. */
export function admitToForcedEnd(caller: Caller, { stuck }: ClusterRow, machine: ClusterMachineRow): void {
  const managed =
    machine.managed || stuck.some(({ name, ofPlatform }) => name === machine.name && ofPlatform === true);
  admitToMachine(caller, { resource: 'cluster-machine', verb: 'force-end' }, { ...machine, managed });
}
