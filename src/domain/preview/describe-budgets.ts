/** Says whether the reboots of workers wait for their disruption budgets. */
import { DRAIN_LIMIT_MS } from '../planner/disruption/plan-drain';
import type { Consequence } from '../shared/consequence';
import { describeSet } from '../shared/display-labels';
import { firstFew } from '../shared/first-few';
import { MINUTE_MS } from '../shared/units';
import { listUpgradeActions, type GroupWithAction, type PreviewedChange } from './machine-actions';

export const PAST_BUDGETS = `after ${DRAIN_LIMIT_MS / MINUTE_MS} minutes or its pool's drainTimeout, even against a disruption budget`;

/** `change` is undefined for a new cluster. */
export function describeBudgets(
  change: PreviewedChange | undefined,
  groups: readonly Pick<GroupWithAction, 'machineSet' | 'action'>[],
  isRotating: boolean,
): Consequence[] {
  if (change === undefined) {
    return [];
  }
  const actions = listUpgradeActions(change);
  const pools = change.after.workers.filter(
    ({ name }) =>
      groups.some(({ machineSet, action }) => machineSet === name && action === 'reboot') ||
      change.machines.some((one) => one.setName === name && actions.get(one.name) === 'reboot'),
  );
  const say = (some: typeof pools, what: string): Consequence[] =>
    some.length === 0
      ? []
      : [{ what: `${firstFew(some.map(({ name }) => describeSet(name)))}: ${what}`, destructive: false }];
  if (isRotating) {
    return say(pools, `while the CA rotation is open, a worker reboots ${PAST_BUDGETS}`);
  }
  const limited = pools.filter(({ drainTimeoutSeconds }) => drainTimeoutSeconds !== undefined);
  return [
    ...say(
      pools.filter((pool) => !limited.includes(pool)),
      'a healthy worker reboots only when its disruption budgets allow the drain',
    ),
    ...say(limited, 'a worker reboots after the drainTimeout, even against a disruption budget'),
  ];
}
