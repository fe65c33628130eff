/**
 * The order in which a shrinking machine set removes machines: chosen by a user, unclaimed, failed, not joined, unhealthy,
 * cordoned, in the fullest failure domain, then newest. Working machines with claimed local volumes come after
 * those, and machines that are locked or excluded from replacement go last.
 */
import {
  isProtected,
  machinesByRequest,
  type ClusterSnapshot,
  type MachineRequestView,
  type MachineView,
} from '../../model/cluster-snapshot';
import { isWorking } from '../health/observe-node';
import { claimsOf } from './observe-claims';
import { isBeingRemoved } from './read-departure';

const worksWithClaims = (snapshot: ClusterSnapshot, machine: MachineView | undefined): boolean =>
  machine !== undefined &&
  claimsOf(snapshot, machine)?.holders.includes(machine.hostname) === true &&
  isWorking(snapshot, machine);

function rank(request: MachineRequestView, machine: MachineView | undefined): number {
  if (request.neverClaimed) {
    return 0;
  }
  if (request.phase === 'Failed') {
    return 1;
  }
  if (machine?.facts?.contact !== 'configured') {
    return 2;
  }
  if (machine.facts.ready !== true) {
    return 3;
  }
  return machine.facts.isCordoned === true && machine.role === 'worker' ? 4 : 5;
}

export function scaleDownOrder(
  snapshot: ClusterSnapshot,
): (a: MachineRequestView, b: MachineRequestView) => number {
  const machines = machinesByRequest(snapshot);
  const rankOf = (r: MachineRequestView): number => rank(r, machines.get(r.id));
  const crowdOf = countByFailureDomain(snapshot, machines);
  const isHeld = ({ id }: MachineRequestView): boolean => {
    const machine = machines.get(id);
    return machine?.gone === false && isProtected(machine);
  };
  const chosen = new Set(snapshot.sets.flatMap(({ turnover }) => turnover?.first ?? []));
  const isAsked = ({ id }: MachineRequestView): boolean =>
    machines.get(id)?.role === 'worker' && machines.get(id)?.replacementAsked !== undefined;
  const hasClaims = ({ id }: MachineRequestView): boolean => worksWithClaims(snapshot, machines.get(id));
  return (a, b) =>
    Number(chosen.has(b.name)) - Number(chosen.has(a.name)) ||
    Number(isHeld(a)) - Number(isHeld(b)) ||
    Number(isAsked(b)) - Number(isAsked(a)) ||
    Number(hasClaims(a)) - Number(hasClaims(b)) ||
    rankOf(a) - rankOf(b) ||
    crowdOf(b) - crowdOf(a) ||
    b.createdAt.getTime() - a.createdAt.getTime() ||
    (a.id < b.id ? -1 : 1);
}

/** Counts the machines of a set that share a failure domain with the given machine request. */
function countByFailureDomain(
  { requests }: ClusterSnapshot,
  machines: ReadonlyMap<string, MachineView>,
): (request: MachineRequestView) => number {
  const keyOf = ({ id, setId }: MachineRequestView): string | undefined => {
    const domain = machines.get(id)?.failureDomain;
    return domain === undefined ? undefined : `${setId} ${domain}`;
  };
  const counts = new Map<string | undefined, number>();
  for (const request of requests.filter((r) => !isBeingRemoved(r))) {
    counts.set(keyOf(request), (counts.get(keyOf(request)) ?? 0) + 1);
  }
  return (request) => (keyOf(request) === undefined ? 0 : (counts.get(keyOf(request)) ?? 0));
}
