import { isPlatformRole, type AccessRole } from '../../domain/access/roles';
import { REBUILD_ACTOR } from '../../domain/planner/observe/etcd/observe-restore';
import type { Refusal } from '../../domain/shared/refusal';
import type { ClusterOverview } from './cluster-rows';

export function refuseRestoreCancel(
  { name, restore }: Pick<ClusterOverview, 'name' | 'restore'>,
  role: AccessRole,
): Refusal | undefined {
  const code = 'NOTHING_TO_CANCEL';
  if (restore === null) {
    return { code, reason: `cluster ${name} is not being restored` };
  }
  if (restore.by === REBUILD_ACTOR) {
    return { code, reason: `cluster ${name} is being rebuilt, because its etcd was lost` };
  }
  if (restore.begunAt !== undefined) {
    return { code, reason: `the restore of cluster ${name} has already begun` };
  }
  return isPlatformRole(role) && restore.onlyIfDown !== true
    ? { code: 'FORBIDDEN', reason: `the restore of cluster ${name} was requested by its tenant` }
    : undefined;
}
