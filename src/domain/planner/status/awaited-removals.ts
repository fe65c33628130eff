/** Decides which removals an operation waits for. A removal can be held for weeks, and must keep no other operation open. */
import { firstFew } from '../../shared/first-few';
import type { ClusterPlan, StuckObject } from '../model/cluster-plan';
import type { MachineRequestView, MachineView } from '../model/cluster-snapshot';
import { STEP, type StepName } from '../../operations/operation-step';
import { isForcedBySkippingDrain } from './stuck-drains';
import { isBeingRemoved, removalBeganAt, storedReasonOf } from '../observe/supply/read-departure';

interface Records {
  readonly requests: readonly MachineRequestView[];
  readonly machines: readonly Pick<MachineView, 'id' | 'requestId' | 'hostname'>[];
  readonly marks: readonly { readonly machineId: string; readonly kind: string }[];
}

/** A replacement ends when its old machine is gone, or when that machine's deletion waits for a person. */
export function awaitsOldMachine(
  operation: { readonly machineId?: string },
  { marks, machines, requests }: Records,
): boolean {
  const remains = (machineId: string): boolean =>
    machines.some(({ id, requestId = id }) => requestId === machineId) &&
    requests.find(({ id }) => id === machineId)?.undecided === undefined;
  return marks.some(
    ({ kind, machineId }) => kind === 'replace' && machineId === operation.machineId && remains(machineId),
  );
}

/** The message of an operation that has succeeded while the cluster waits for nothing but old machines to go. */
export function describeLeftRemovals(
  { state, explain }: Pick<ClusterPlan, 'state' | 'explain'>,
  { machines, requests }: Records,
): string | undefined {
  const old = requests.filter(isBeingRemoved);
  const isOld = (on: string): boolean =>
    old.some(({ id, name }) => name === on || machines.some((m) => m.requestId === id && m.hostname === on));
  const names = [...new Set(explain.waiting.map(({ on }) => on))];
  return state === 'Ready' && names.length > 0 && names.every(isOld)
    ? `the control plane is ready; the removal of ${firstFew(names)} finishes in the background`
    : undefined;
}

const CHANGES: readonly StepName[] = [STEP.talos, STEP.kubernetes, STEP.config, STEP.removal, STEP.rotation];

/** Whether all machines are in place, and only a rollout waits for the health checks. A replacement ends without it. */
export const awaitsOnlyHealthChecks = ({ explain, progress }: ClusterPlan): boolean =>
  explain.refused.some(({ reason }) => reason === 'HealthCheckNotPassed') &&
  progress.every(({ name, state }) => state === 'done' || CHANGES.includes(name));

/** Whether a removal is stuck, and the template change at `changedAt` began neither that one nor another that remains. */
export function isHeldByOtherRemoval(
  changedAt: Date,
  { machines, requests }: Records,
  stuck: readonly StuckObject[],
): boolean {
  const held = stuck.filter(isForcedBySkippingDrain);
  // Only its wait tells when the removal of a worker without a request began.
  const listed = held.filter(({ name }) =>
    machines.some(({ hostname, requestId }) => hostname === name && requestId === undefined),
  );
  return (
    held.length > 0 && listed.every(({ since }) => since < changedAt) && !hasBegunRemoval(changedAt, requests)
  );
}

/** Whether the template change at `changedAt` may have begun the removal of a requested machine. */
export const hasBegunRemoval = (changedAt: Date, requests: Records['requests']): boolean =>
  requests
    .filter(mayFollowTemplate)
    .map(removalBeganAt)
    .some((at) => at !== undefined && at >= changedAt);

function mayFollowTemplate(request: MachineRequestView): boolean {
  const reason = storedReasonOf(request);
  return reason === undefined || reason === 'ScaleDown' || reason === 'Roll';
}
