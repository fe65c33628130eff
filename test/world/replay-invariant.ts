/** With `--bundles`: a support bundle's snapshot, with its placeholders, gives the plan that the real snapshot gave. */
import { isDeepStrictEqual } from 'node:util';
import type { ClusterPlan } from '../../src/domain/planner/model/cluster-plan';
import type { ClusterSnapshot } from '../../src/domain/planner/model/cluster-snapshot';
import { withPlaceholders } from '../../src/domain/support-bundles/placeholders';
import { recordDecision, replayDecision } from '../../src/domain/support-bundles/record-decision';

/** `kinds` has the states and step types of the plans that the current run has replayed. Each is replayed once. */
export const replays = { isEnabled: false, kinds: new Set<string>() };

export function checkReplay(
  world: { break(why: string): void },
  plan: ClusterPlan,
  snapshot: ClusterSnapshot,
): void {
  if (!replays.isEnabled) {
    return;
  }
  const kind = [plan.state, ...new Set(plan.steps.map(({ type }) => type))].join();
  if (replays.kinds.has(kind)) {
    return;
  }
  replays.kinds.add(kind);

  const recorded = withPlaceholders((placeholders) => recordDecision(snapshot, placeholders));
  const { outline } = replayDecision(recorded);
  if (!isDeepStrictEqual(outline, recorded.plan)) {
    world.break(`bundleReplays: ${JSON.stringify(recorded.plan)} was replayed as ${JSON.stringify(outline)}`);
  }
  const text = JSON.stringify(recorded);
  const leaked = snapshot.machines
    .flatMap(({ id, hostname }) => [id, hostname])
    .find((one) => text.includes(one));
  if (leaked !== undefined) {
    world.break(`bundleHidesNames: the bundle has ${leaked}`);
  }
}
