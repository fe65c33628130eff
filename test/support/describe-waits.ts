import type { Contribution } from '../../src/domain/planner/model/cluster-plan';
import type { ClusterSnapshot } from '../../src/domain/planner/model/cluster-snapshot';
import { describeWait } from '../../src/domain/planner/status/causes/read-wait';

/** Runs one feature's planner, and words its waits as the tenant reads them. */
export function planWithTexts<Planned extends Contribution>(
  plan: (snapshot: ClusterSnapshot) => Planned,
  snapshot: ClusterSnapshot,
) {
  const { waiting, ...rest } = plan(snapshot);
  return {
    ...rest,
    waiting: waiting.map((wait) => ({ on: wait.on, message: describeWait(snapshot, wait).message })),
  };
}
