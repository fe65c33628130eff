/**
 * Begins and ends the record of a conversion. Its move replaces the machines. The record outlasts a move that halts or is
 * replaced, because every member must keep the config that it has.
 */
import type { Contribution } from '../model/cluster-plan';
import { controlPlaneSet, type ClusterSnapshot } from '../model/cluster-snapshot';
import { step, type StepOf } from '../model/cluster-step';
import { MOVE_FOR_TENANTS } from './move-texts';

/** With those that are being removed. */
const requestIdsOf = (snapshot: ClusterSnapshot): string[] =>
  snapshot.requests.filter(({ setId }) => setId === controlPlaneSet(snapshot)?.id).map(({ id }) => id);

/** What a move records when it starts to run. */
export function beginConversion(snapshot: ClusterSnapshot): Pick<StepOf<'AdvanceMove'>, 'conversion'> {
  const { move, conversion } = snapshot.cluster;
  return move?.converts === true && conversion === undefined
    ? { conversion: { exposedRequestIds: requestIdsOf(snapshot) } }
    : {};
}

/** A conversion is complete when no exposed machine is left. One that has stopped without a hidden machine is taken back. */
export function planConversionEnd(snapshot: ClusterSnapshot): Contribution | undefined {
  const { name, move, conversion } = snapshot.cluster;
  if (conversion === undefined) {
    return undefined;
  }
  const requestIds = requestIdsOf(snapshot);
  const exposed = requestIds.filter((id) => conversion.exposedRequestIds.includes(id));
  const isComplete = exposed.length === 0;
  const isRunning = move?.converts === true && move.state === 'running';
  if (!isComplete && (isRunning || exposed.length < requestIds.length)) {
    return undefined;
  }
  const because = `${MOVE_FOR_TENANTS} ${isComplete ? 'has replaced every machine' : 'has replaced no machine'}`;
  return { steps: [step('EndConversion', name, because, { isComplete })], waiting: [] };
}
