/** Checks access by a machine's owner, which the route guard cannot know: only operators may act on platform machines. */
import type { AccessKey } from '../../../domain/access/access-matrix';
import { decideAccess } from '../../../domain/access/decide-access';
import { explainRefusal } from '../../../domain/access/explain-refusal';
import { isPlatformRole, type AccessRole } from '../../../domain/access/roles';
import { DomainError } from '../../../domain/shared/errors';
import type { RequestContext } from '../../../platform/http/request-context';
import type { ClusterMachineRow, ClusterOverview, ClusterRow } from '../cluster-rows';
import { refuseOthersPause } from '../evaluate-cluster-actions';

export interface Caller {
  readonly role: AccessRole;
  readonly ownTenant: boolean;
  /** For the commands in a refusal's help. Background jobs leave it out. */
  readonly tenantName?: string;
}

export const callerOf = ({ principal, tenant }: Pick<RequestContext, 'principal' | 'tenant'>): Caller => ({
  role: principal.role,
  ownTenant: principal.tenantId === tenant.id,
  tenantName: tenant.name,
});

const helpFor = ({ role, ownTenant, tenantName = 'TENANT' }: Caller, access: AccessKey): string =>
  explainRefusal({ role, ownTenant, tenantName, access }).help;

/** Refuses a platform operator something that is the tenant's, and says how to get access. */
export const belongsToTenant = (caller: Caller, access: AccessKey, message: string): DomainError =>
  new DomainError('forbidden', 'FORBIDDEN', message, { help: helpFor(caller, access) });

/** Platform operators act only on clusters with a managed control plane. Throws FORBIDDEN. */
export function admitToCluster(
  caller: Caller,
  access: AccessKey,
  { managed, name }: Pick<ClusterOverview, 'managed' | 'name'>,
): void {
  if (isPlatformRole(caller.role) && decideAccess({ ...caller, access, managed }) !== 'allowed') {
    // A session shows the cluster in place of the operators' view of its control plane.
    const instead =
      access.resource === 'control-plane' && access.verb === 'get'
        ? ({ resource: 'cluster', verb: 'get' } as const)
        : access;
    throw belongsToTenant(caller, instead, `the control plane of cluster ${name} belongs to the tenant`);
  }
}

/** Throws FORBIDDEN if the cluster's pause is not the caller's to end or replace. */
export function admitToPause(caller: Caller, cluster: ClusterOverview): void {
  const refusal = refuseOthersPause(cluster, caller.role);
  if (refusal !== undefined) {
    const session = helpFor(caller, { resource: 'cluster', verb: 'resume' });
    throw new DomainError('forbidden', refusal.code, refusal.reason, {
      help: isPlatformRole(caller.role)
        ? `Ask the tenant to resume it. ${session}`
        : 'Ask the platform operator to resume it.',
    });
  }
}

/** Checks the caller's access to a machine. Throws MANAGED_RESOURCE or FORBIDDEN. */
export function admitToMachine(caller: Caller, access: AccessKey, machine: ClusterMachineRow): void {
  const { managed, name } = machine;
  if (decideAccess({ ...caller, access, managed }) === 'allowed') {
    return;
  }
  throw managed
    ? new DomainError('forbidden', 'MANAGED_RESOURCE', `machine ${name} belongs to the platform`)
    : belongsToTenant(caller, access, `machine ${name} belongs to the tenant`);
}

/** An offered worker is the tenant's to use, but a deletion by a reused ID could hit any VM of the platform. */
export function admitToForcedEnd(caller: Caller, { stuck }: ClusterRow, machine: ClusterMachineRow): void {
  const managed =
    machine.managed || stuck.some(({ name, ofPlatform }) => name === machine.name && ofPlatform === true);
  admitToMachine(caller, { resource: 'cluster-machine', verb: 'force-end' }, { ...machine, managed });
}
