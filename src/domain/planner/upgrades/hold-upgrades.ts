/**
 * Pauses or aborts upgrades and reboots: the current machine finishes, and no other starts. A pause ends on resume;
 * an abort ends on retry or when the target version changes. A closed maintenance window or a disruption budget
 * holds the platform's upgrades.
 */
import type { Decision } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { heldReason, type RolloutHold } from '../observe/changes/upgrade-hold';
import type { Refusal } from '../model/refusal';
import type { Wait } from '../model/wait';

/** Wraps an upgrade planner so that it starts nothing while it is held. Work in progress is still tracked. */
export function unlessHeld(
  decide: (snapshot: ClusterSnapshot) => Decision,
  holdOf: (snapshot: ClusterSnapshot) => RolloutHold | undefined,
): (snapshot: ClusterSnapshot) => Decision {
  return (snapshot) => {
    const hold = holdOf(snapshot);
    const decision = decide(snapshot);
    return hold === undefined ? decision : withoutBeginning(snapshot, decision, hold);
  };
}

function detailsOf(hold: RolloutHold): Record<string, unknown> {
  if (hold.kind === 'withdrawn') {
    return { version: hold.version };
  }
  if (hold.kind === 'budget') {
    return { budgets: hold.block.budgets, retryAt: hold.retryAt.toISOString() };
  }
  return hold.kind === 'window'
    ? { opensAt: hold.opensAt.toISOString() }
    : { by: hold.by, at: hold.at.toISOString(), why: hold.reason };
}

function waitOf(on: string, hold: RolloutHold): Wait {
  if (hold.kind === 'withdrawn') {
    return { on, cause: 'UpgradeWithdrawn', version: hold.version };
  }
  if (hold.kind === 'budget') {
    return { on, cause: 'UpgradesDeferred', ...hold };
  }
  return hold.kind === 'window'
    ? { on, cause: 'MaintenanceWindow', work: 'upgrade', opensAt: hold.opensAt }
    : { on, cause: 'UpgradesHeld', hold };
}

function withoutBeginning(
  { machines }: ClusterSnapshot,
  { holds: _holds, ...decision }: Decision,
  hold: RolloutHold,
): Decision {
  const arithmetic = detailsOf(hold);
  const refused = decision.steps.map(({ type, target }): Refusal => ({
    action: type,
    target,
    reason: `Upgrade${heldReason(hold)}`,
    arithmetic,
  }));
  // Keep the status messages of locked or upgrading machines. The other machines report the pause or abort.
  const staysTrue = ({ on }: { readonly on: string }): boolean =>
    machines.some(
      (m) => m.hostname === on && (m.locked || m.upgrade !== undefined || m.kubernetes.sent !== undefined),
    );
  const held = decision.waiting.filter((one) => !staysTrue(one)).map(({ on }) => on);
  const names = new Set([...held, ...decision.steps.map(({ target }) => target)]);
  return {
    ...decision,
    steps: [],
    waiting: [...decision.waiting.filter(staysTrue), ...[...names].map((on) => waitOf(on, hold))],
    refused: [...(decision.refused ?? []), ...refused],
  };
}
