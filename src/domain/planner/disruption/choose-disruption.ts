/**
 * Chooses the one planner that may disrupt the control plane; the others report what they wait for. A planner whose
 * disruption is in progress continues first. Otherwise priority decides.
 */
import type { Contribution, Decision } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { withoutServiceLoss } from './without-service-loss';
import type { Refusal } from '../model/refusal';

export interface DisruptionRow {
  /** The planner's stable CamelCase name, reported as the blocker of other planners. */
  readonly name: string;
  readonly decide: (snapshot: ClusterSnapshot) => Decision;
}

interface Asked extends Decision {
  readonly name: string;
}

interface ChosenPlanner {
  readonly by: string;
  readonly why: string;
  /** The chosen planner has a disruption in progress, so it also blocks planners of higher priority. */
  readonly alone: boolean;
}

/** Runs the planners in `rows`, which are listed highest priority first, and lets only one of them disrupt. */
export function chooseDisruption(snapshot: ClusterSnapshot, rows: readonly DisruptionRow[]): Contribution {
  // A step that the guard drops must hold no turn, or it would block the repair that ends its wait.
  const asked = rows.map(({ name, decide }): Asked => ({
    ...withoutServiceLoss(snapshot, decide(snapshot)),
    name,
  }));
  const turn = choosePlanner(asked);
  const rank = asked.findIndex(({ name }) => name === turn?.by);
  const parts = asked.map((row, index) => {
    const waits = turn !== undefined && row.name !== turn.by && (turn.alone || index > rank);
    return waits ? reportBlocked(row, turn) : taken(row);
  });
  const all = [...asked.flatMap((row) => row.followUps ?? []), ...parts.flatMap((p) => p.steps)];
  return {
    // The disruptive step goes last in the plan, because running it ends the reconcile.
    steps: [...all.filter((s) => !s.disruptive), ...all.filter((s) => s.disruptive).slice(0, 1)],
    waiting: parts.flatMap((p) => p.waiting),
    refused: parts.flatMap((p) => p.refused),
  };
}

function choosePlanner(asked: readonly Asked[]): ChosenPlanner | undefined {
  const flying = asked.find((row) => row.inFlight !== undefined);
  if (flying?.inFlight !== undefined) {
    return { by: flying.name, why: flying.inFlight, alone: true };
  }
  const first = asked.find((row) => row.holds !== undefined || row.steps.length > 0);
  if (first === undefined) {
    return undefined;
  }
  const [next] = first.steps;
  return { by: first.name, why: first.holds ?? `${next?.type} ${next?.target} is next`, alone: false };
}

interface Part extends Contribution {
  readonly refused: readonly Refusal[];
}

const taken = ({ steps, waiting, refused = [] }: Asked): Part => ({ steps, waiting, refused });

/** Reports the steps of a blocked planner as refused, and names the planner that blocks them. */
function reportBlocked({ steps, waiting, refused = [] }: Asked, { by, why }: ChosenPlanner): Part {
  const heldBack = steps.map(({ type, target }): Refusal => ({
    action: type,
    target,
    reason: 'HeldBack',
    arithmetic: { by, why },
  }));
  return { steps: [], waiting, refused: [...refused, ...heldBack] };
}
