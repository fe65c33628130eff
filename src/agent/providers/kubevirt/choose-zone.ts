/** Which zone a machine is created in, and where it may move if no host there can run it. */
import { ProviderError, type WorkRequest } from '../../sdk/infra-provider';
import { leastUsedDomain } from '../../sdk/least-used-domain';
import { bootFailure } from './boot-failure';
import { annotationOf, LABELS, machineName, type Resource } from './resources';
import type { Observed } from './virtual-machines';

/**
 * @param machines those of the request's cluster.
 * @param full a zone to leave. Each move takes the next zone, and a member of a control plane takes only one without
 * another member: it waits rather than weakening its cluster for good.
 */
export function chooseZone(
  zones: readonly string[],
  request: WorkRequest,
  machines: readonly Resource[],
  full?: string,
): string | undefined {
  const { closedFailureDomains: closed = [] } = request;
  if (zones.length > 0 && zones.every((zone) => closed.includes(zone))) {
    // A machine that exists keeps waiting in its zone.
    if (full !== undefined) {
      return full;
    }
    throw new ProviderError('DEPENDENCY', 'every zone is closed');
  }
  const isMember = request.controlPlane === true;
  const taken = machines
    .filter(({ metadata }) => metadata.name !== machineName(request.id))
    .filter(({ metadata }) => (metadata.labels?.[LABELS.controlPlane] !== undefined) === isMember)
    .flatMap((machine) => annotationOf(machine, 'zone') ?? []);
  if (full === undefined) {
    return leastUsedDomain(zones, request, taken);
  }
  const at = zones.indexOf(full);
  const others = [...zones.slice(at + 1), ...zones.slice(0, Math.max(at, 0))];
  // Members that are older than the label are known only to the server.
  const avoided = isMember ? [...taken, ...request.peerFailureDomains] : [];
  const stayOrLeave = closed.includes(full) ? leastUsedDomain(zones, request, taken) : full;
  return others.find((zone) => !avoided.includes(zone) && !closed.includes(zone)) ?? stayOrLeave;
}

/** The zone of a machine that has never run, so that it holds no data, and that no host has accepted within `limitMs`. */
export function fullZoneOf({ machine, instance }: Observed, limitMs: number): string | undefined {
  if (machine === undefined || annotationOf(machine, 'address') !== undefined) {
    return undefined;
  }
  const waitedMs = Date.now() - new Date(machine.metadata.creationTimestamp ?? Date.now()).getTime();
  return waitedMs >= limitMs && bootFailure(undefined, [machine, instance])?.code === 'CAPACITY_DEPLETED'
    ? annotationOf(machine, 'zone')
    : undefined;
}
