/** Records what Quorate decides and stores in a run, without any of its wording. */
import type { ClusterPlan } from '../../../src/domain/planner/model/cluster-plan';
import { ClusterReconciler } from '../../../src/reconcile/cluster/cluster-reconciler';
import { Simulation, type Scenario } from '../scenario';
import { WITHOUT_FAULTS, WORDING_SCENARIOS } from './wording-scenarios';

export interface Run {
  readonly steps: readonly string[];
  /** Each change of a cluster's state, conditions, verdict, waits, refusals or stuck objects. */
  readonly statuses: readonly string[];
  readonly operations: readonly string[];
  readonly events: readonly string[];
}

export interface Recording {
  readonly run: Run;
  /** The messages of the plans and of the events. */
  readonly messages: readonly string[];
}

export interface Recordings {
  readonly scenarios: Readonly<Record<string, Recording>>;
  /** A cluster's life under a planner that reads a message. */
  readonly faulty: Recording;
}

/** Some invariants read messages as a person would, so none may end a run. */
const NO_INVARIANT = 'none';

export async function recordRuns(): Promise<Recordings> {
  const scenarios: Record<string, Recording> = {};
  for (const [name, scenario] of Object.entries(WORDING_SCENARIOS)) {
    scenarios[name] = await record(scenario);
  }
  return { scenarios, faulty: await record(WITHOUT_FAULTS, pollSlowlyAfterReset) };
}

function pollSlowlyAfterReset(plan: ClusterPlan): ClusterPlan {
  const isResetting = plan.explain.waiting.some(({ message }) => message.includes('reset is not confirmed'));
  return isResetting ? { ...plan, requeueAfterMs: 120_000 } : plan;
}

async function record(
  scenario: Scenario,
  alter = (plan: ClusterPlan): ClusterPlan => plan,
): Promise<Recording> {
  const steps: string[] = [];
  const statuses: string[] = [];
  const messages = new Set<string>();
  const { prototype } = ClusterReconciler;
  const { plan, execute } = Object.getOwnPropertyDescriptors(prototype);
  prototype.plan = function (observed) {
    const planned = alter(plan.value!.call(this, observed));
    const { conditions, explain, stuck, verdict } = planned;
    [...conditions, ...explain.waiting, ...stuck, verdict].forEach(({ message }) => messages.add(message));
    const status = describeStatus(planned);
    if (status !== statuses.at(-1)) {
      statuses.push(status);
    }
    return planned;
  };
  prototype.execute = function (step, observed, lease) {
    const machine = 'machineId' in step ? step.machineId : '';
    steps.push(`${observed.snapshot.now.toISOString()} ${step.type} ${machine}`);
    return execute.value!.call(this, step, observed, lease);
  };
  try {
    const { database } = (await Simulation.run(scenario, NO_INVARIANT)).world;
    const events = database.table('event').rows;
    events.forEach(({ message }) => messages.add(message as string));
    const run: Run = {
      steps,
      statuses,
      operations: database
        .table('operation')
        .rows.map((row) =>
          JSON.stringify(row, ['kind', 'state', 'error', 'code', 'steps', 'name', 'finishedAt']),
        ),
      events: events.map((row) => JSON.stringify(row, ['type', 'reason', 'topic', 'count', 'firstAt'])),
    };
    return { run, messages: [...messages] };
  } finally {
    Object.defineProperties(prototype, { plan, execute });
  }
}

const describeStatus = ({ state, conditions, verdict, explain, stuck }: ClusterPlan): string =>
  JSON.stringify({
    state,
    conditions: conditions.map(({ type, status, reason }) => `${type} ${status} ${reason}`),
    verdict: [verdict.status, verdict.reason, verdict.actor, verdict.alarm],
    waiting: explain.waiting.map(({ cause }) => cause),
    refused: explain.refused.map(({ action, reason }) => `${action} ${reason}`),
    stuck: stuck.map(({ waitsFor, actor, command, forceable }) => [waitsFor, actor, command, forceable]),
  });
