/** Ends a conversion to hidden nodes. */
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import { adviseAfterConversion, KEYS_EXPOSED } from '../../../domain/rotation/exposed-keys';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows } from '../cluster-rows';
import { warning } from '../step-events';
import type { StepTools } from '../step-tools';

/** The advice waits for the last exposed machine to leave, because that one would get the new keys too. */
export function endConversion(
  { store, now }: StepTools,
  { isComplete }: StepOf<'EndConversion'>,
  { cluster }: ClusterRows,
  lease: Lease,
): Promise<void> {
  return isComplete
    ? store
        .withEvent(warning(KEYS_EXPOSED, adviseAfterConversion(cluster)))
        .endConversion(lease, cluster.id, now())
    : store.endConversion(lease, cluster.id, undefined);
}
