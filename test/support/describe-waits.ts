import type { Contribution } from '../../src/domain/planner/model/cluster-plan';
import type { ClusterSnapshot } from '../../src/domain/planner/model/cluster-snapshot';
import { describeWait } from '../../src/domain/planner/status/causes/read-wait';
import { SnapshotBuilder } from './a-cluster';

/** The waits of one feature's planner, as the tenant reads them. */
export function describeWaits(plan: (snapshot: ClusterSnapshot) => Contribution, given: SnapshotBuilder) {
  const snapshot = given.build();
  return plan(snapshot).waiting.map((wait) =>
    'cause' in wait ? { on: wait.on, message: describeWait(snapshot, wait).message } : wait,
  );
}
