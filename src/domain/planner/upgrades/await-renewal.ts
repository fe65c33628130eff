/** Stale pod statuses would fail any change of the control plane, so it waits until its members are renewed. */
import type { Decision } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import type { ClusterStep } from '../model/cluster-step';
import type { Wait } from '../model/wait';
import { staleMembers } from '../observe/changes/observe-renewal';
import { isMachineReady } from '../observe/health/machine-health';

type Planner = (snapshot: ClusterSnapshot) => Decision;

export const afterRenewal =
  (decide: Planner): Planner =>
  (snapshot) => {
    const decision = decide(snapshot);
    const hostnames = staleMembers(snapshot).map(({ hostname }) => hostname);
    const held = hostnames.length === 0 ? [] : decision.steps.filter((one) => beginsChange(snapshot, one));
    if (held.length === 0) {
      return decision;
    }
    const waits = held.map(({ target }): Wait => ({ on: target, cause: 'AwaitsRenewal', hostnames }));
    return {
      ...decision,
      steps: decision.steps.filter((one) => !held.includes(one)),
      waiting: [...waits, ...decision.waiting],
    };
  };

/** An unhealthy machine may need the change as its cure, and no member is renewed before it is healthy. */
const beginsChange = ({ machines }: ClusterSnapshot, { type, target }: ClusterStep): boolean =>
  (type === 'ApplyConfig' || type === 'UpgradeComponent') &&
  machines.some((m) => m.hostname === target && m.role === 'control-plane' && isMachineReady(m));
