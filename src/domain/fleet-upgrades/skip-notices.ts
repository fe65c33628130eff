/** Decides which tenants are told that a rollout skips their cluster. */
import type { FleetMember, MemberCause, MemberChange } from './fleet-member';
import type { Skip } from './skipped-members';

export interface SkipNotice extends Skip {
  readonly clusterId: string;
}

/** The causes that a preview finds. */
const FORESEEN: readonly MemberCause[] = [
  'MinorUpgrade',
  'NoUpgradePath',
  'VersionPolicy',
  'NoBackup',
  'Refused',
];

/** With these causes, the cluster is gone, or the change takes place after all. */
const NOT_CANCELLED: readonly MemberCause[] = ['Deleted', 'Unfinished', 'Degraded'];

/** The clusters that were skipped from the start, and whose tenants have not been told. */
export function listLeftOut(members: readonly FleetMember[], unannounced: readonly string[]): SkipNotice[] {
  const untold = new Set(unannounced);
  return members.flatMap(({ clusterId, state, cause, message }) =>
    state === 'Skipped' && untold.has(clusterId) && cause !== undefined && FORESEEN.includes(cause)
      ? [{ clusterId, cause, message }]
      : [],
  );
}

/** The waiting clusters that `changes` skips, although their tenants were told of the rollout or must know of a hold. */
export function listCancelled(
  members: readonly FleetMember[],
  unannounced: readonly string[],
  changes: readonly MemberChange[],
): SkipNotice[] {
  const untold = new Set(unannounced);
  const waiting = new Set(
    members.filter(({ state }) => state === 'Waiting').map(({ clusterId }) => clusterId),
  );
  return changes.flatMap(({ clusterId, state, cause, message }) => {
    const wasPlanned = waiting.has(clusterId) && (!untold.has(clusterId) || cause === 'Held');
    return state === 'Skipped' && wasPlanned && cause !== undefined && !NOT_CANCELLED.includes(cause)
      ? [{ clusterId, cause, message }]
      : [];
  });
}
