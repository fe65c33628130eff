/** The evidence of failed changes, for planner tests. */
import type { ClusterView } from '../../src/domain/planner/model/cluster-snapshot';
import type { FailedRelease, Failure } from '../../src/domain/planner/model/failed-changes';
import { A_SPEC, T0 } from './a-cluster';

export const A_FAILURE: Failure = {
  at: T0,
  generation: 1,
  symptom: 'ComponentDown',
  cause: 'platform',
  message: 'the new machine x did not take over',
};

export const withFailedRelease = (
  values: Partial<FailedRelease> = {},
): Pick<ClusterView, 'failedChanges'> => ({
  failedChanges: { release: { ...A_FAILURE, talosVersion: A_SPEC.talosVersion, ...values } },
});
