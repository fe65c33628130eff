/** Delays each upgrade or reboot of a healthy machine until the template's health checks have passed. */
import { awaitHealthChecks } from '../disruption/await-health-checks';
import type { Decision } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import type { ClusterStep } from '../model/cluster-step';
import { STEP_RULES } from '../model/step-rules';
import { roundPrefix, type CheckedRollout } from '../observe/changes/failed-checks';
import { isMachineReady } from '../observe/health/machine-health';
import { isDepartureUnderWay } from '../../machines/departure';
import type { Refusal } from '../model/refusal';
import { isUpgrading } from '../observe/changes/observe-talos-versions';

type Planner = (snapshot: ClusterSnapshot) => Decision;

export const afterHealthChecks =
  (rollout: CheckedRollout, decide: Planner): Planner =>
  (snapshot) => {
    const decision = decide(snapshot);
    const { spec } = snapshot.cluster;
    const gated = spec.healthChecks?.length
      ? decision.steps.filter((one) => beginsDisruption(snapshot, one))
      : [];
    const [next] = gated;
    if (next === undefined) {
      return decision;
    }
    const round = `${roundPrefix(snapshot, rollout)}${next.target} ${'component' in next ? next.component : ''}`;
    const checks = awaitHealthChecks(snapshot, round, next);
    if (checks === undefined) {
      return decision;
    }
    return {
      ...decision,
      steps: [...decision.steps.filter((one) => !gated.includes(one)), ...checks.steps],
      holds: `${next.target} is waiting for health checks`,
      waiting: [...checks.waiting, ...decision.waiting],
      refused: [
        ...(decision.refused ?? []),
        ...gated.map(({ type, target }): Refusal => ({
          action: type,
          target,
          reason: 'HealthCheckNotPassed',
        })),
      ],
    };
  };

/** A drained, leaving or unhealthy machine is upgraded without the health checks, because it may be why one fails. */
function beginsDisruption({ machines }: ClusterSnapshot, { type, target }: ClusterStep): boolean {
  const machine = STEP_RULES[type].awaitsHealthChecks
    ? machines.find(({ hostname }) => hostname === target)
    : undefined;
  return (
    machine !== undefined &&
    isMachineReady(machine) &&
    !isDepartureUnderWay(machine.departure) &&
    !isUpgrading(machine) &&
    [machine.drain, machine.kubernetes.sent].every((begun) => begun === undefined)
  );
}
