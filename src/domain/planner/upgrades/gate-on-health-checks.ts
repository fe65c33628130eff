/** Delays each upgrade or reboot of a healthy machine until the template's health checks have passed. */
import type { Decision } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step, type ClusterStep } from '../model/cluster-step';
import { STEP_RULES } from '../model/step-rules';
import { findApiServer } from '../observe/health/find-api-server';
import { isMachineReady } from '../observe/health/machine-health';

const POLL_MS = 3_000;
/** How long a passed health check stays valid. While other checks still run, its age counts up to their latest run. */
const FRESH_MS = 5 * 60_000;

type Planner = (snapshot: ClusterSnapshot) => Decision;

export const afterHealthChecks =
  (rollout: string, decide: Planner): Planner =>
  (snapshot) => {
    const decision = decide(snapshot);
    const { spec, generation } = snapshot.cluster;
    const gated = spec.healthChecks?.length
      ? decision.steps.filter((one) => beginsDisruption(snapshot, one))
      : [];
    const [next] = gated;
    if (next === undefined) {
      return decision;
    }
    const round = [generation, rollout, next.target, 'component' in next ? next.component : ''].join(' ');
    const open = openChecks(snapshot, round);
    if (open.length === 0) {
      return decision;
    }
    const via = findApiServer(snapshot);
    const names = open.filter(({ isDue }) => isDue).map(({ name }) => name);
    const run =
      via === undefined || names.length === 0
        ? []
        : [
            step('RunHealthChecks', next.target, `they must pass before ${next.type}`, {
              round,
              names,
              viaMachineId: via.id,
            }),
          ];
    return {
      ...decision,
      steps: [...decision.steps.filter((one) => !gated.includes(one)), ...run],
      holds: `${next.target} is waiting for health checks`,
      waiting: [
        ...open.map(({ name, message }) => ({ on: `health check ${name}`, message })),
        ...decision.waiting,
      ],
      refused: [
        ...(decision.refused ?? []),
        ...gated.map(({ type, target }) => ({ action: type, target, reason: 'HealthCheckNotPassed' })),
      ],
    };
  };

/** A drained or unhealthy machine is upgraded without the health checks, because it may be why one fails. */
function beginsDisruption({ machines }: ClusterSnapshot, { type, target }: ClusterStep): boolean {
  const machine = STEP_RULES[type].awaitsHealthChecks
    ? machines.find(({ hostname }) => hostname === target)
    : undefined;
  return (
    machine !== undefined &&
    isMachineReady(machine) &&
    [machine.drain, machine.upgrade, machine.kubernetes.sent].every((begun) => begun === undefined)
  );
}

function openChecks(
  { cluster, now }: ClusterSnapshot,
  round: string,
): { name: string; message: string; isDue: boolean }[] {
  const recorded = cluster.healthChecks?.round === round ? cluster.healthChecks.results : [];
  const isExpired = recorded.every(
    ({ state, checkedAt }) => state === 'passed' && now.getTime() - checkedAt >= FRESH_MS,
  );
  const results = isExpired ? [] : recorded;
  const lastStart = Math.max(...results.map(({ startedAt }) => startedAt));
  return (cluster.spec.healthChecks ?? []).flatMap(({ name, intervalSeconds }) => {
    const {
      state,
      checkedAt = 0,
      message = 'not started yet',
    } = results.find((result) => result.name === name) ?? {};
    const pauseMs = state === 'failed' ? intervalSeconds * 1000 : POLL_MS;
    return state === 'passed' && lastStart - checkedAt < FRESH_MS
      ? []
      : [{ name, message, isDue: now.getTime() - checkedAt >= pauseMs }];
  });
}
