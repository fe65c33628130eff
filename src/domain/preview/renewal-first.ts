/** Says that a change which needs no reboot begins with one all the same, because members have stale pod statuses. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import type { Consequence } from '../shared/consequence';
import { firstFew } from '../shared/first-few';
import { sameVersion } from '../versions/parse-version';
import { isLocked, type GroupWithAction, type PreviewedChange } from './machine-actions';

export const describeRenewalFirst = (hostnames: readonly string[]): string =>
  `Control-plane machines with stale pod statuses are first rebooted or replaced, one at a time: ${firstFew(hostnames)}`;

/** `change` is undefined for a new cluster. */
export function renewalFirst(
  change: PreviewedChange | undefined,
  groups: readonly Pick<GroupWithAction, 'role' | 'action'>[],
): Consequence[] {
  if (change === undefined) {
    return [];
  }
  const { before, after, machines } = change;
  const stale = machines.filter(
    (machine) =>
      machine.conditions?.some(({ reason }) => reason === 'PodStatusesStale') === true &&
      !isLocked(after, machine),
  );
  return stale.length > 0 && changesMembersLive(before, after, groups)
    ? [{ what: describeRenewalFirst(stale.map(({ name }) => name)), destructive: false }]
    : [];
}

const changesMembersLive = (
  before: ClusterSpec,
  after: ClusterSpec,
  groups: readonly Pick<GroupWithAction, 'role' | 'action'>[],
): boolean =>
  !sameVersion(before.kubernetesVersion, after.kubernetesVersion) ||
  groups.some(({ role, action }) => role === 'control-plane' && action === 'live');
