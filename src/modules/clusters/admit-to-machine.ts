/** Checks access by a machine's owner, which the route guard cannot know: only operators may act on platform machines. */
import type { AccessKey } from '../../domain/access/access-matrix';
import { decideAccess } from '../../domain/access/decide-access';
import type { AccessRole } from '../../domain/access/roles';
import { DomainError } from '../../domain/shared/errors';
import type { ClusterMachineRow } from './cluster.repository';

export interface Caller {
  readonly role: AccessRole;
  readonly ownTenant: boolean;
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
