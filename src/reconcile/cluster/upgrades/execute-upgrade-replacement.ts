/** Records the beginning and the early end of a Talos upgrade or a renewal by a new machine, and the failure of any such machine. */
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import type { Lease } from '../../runtime/lease';
import { normal, warning } from '../step-events';
import type { StepTools } from '../step-tools';

export function beginUpgradeReplacement(
  { store, now }: StepTools,
  { machineId, target: hostname, from, to, isRenewal }: StepOf<'BeginUpgradeReplacement'>,
  lease: Lease,
): Promise<void> {
  const event = isRenewal
    ? normal('RenewalStarted', `${hostname}: a new machine takes over`)
    : normal('UpgradeStarted', `${hostname}: Talos ${from} to ${to}, by a new machine`);
  return store.withEvent(event).changeMachine(lease, machineId, {
    upgradeReplacement: { state: 'running', target: to, at: now(), ...(isRenewal && { isRenewal }) },
  });
}

export function endUpgradeReplacement(
  { store, now }: StepTools,
  { machineId, target: hostname, to, outcome, because, isRenewal }: StepOf<'EndUpgradeReplacement'>,
  lease: Lease,
): Promise<void> {
  const work = isRenewal ? 'the renewal' : 'the upgrade';
  switch (outcome) {
    case 'withdrawn':
      return store
        .withEvent(normal('ReplacementWithdrawn', `${hostname}: ${work} stopped, because ${because}`))
        .changeMachine(lease, machineId, { upgradeReplacement: null });
    case 'in-place':
      return store
        .withEvent(
          warning(
            isRenewal ? 'RenewingInPlace' : 'UpgradingInPlace',
            `${hostname}: ${work} reboots it, because ${because}`,
          ),
        )
        .changeMachine(lease, machineId, {
          upgradeReplacement: { state: 'in-place', target: to, at: now(), ...(isRenewal && { isRenewal }) },
        });
  }
}

const CONSEQUENCES = {
  RolledBack: 'Talos was not upgraded',
  ResizeHalted: 'the resize has halted',
  SuccessorFailed: 'the machine is given up',
  ReplacingMember: 'a new machine takes over',
} as const;

export function recordFailedChanges(
  { store, now }: StepTools,
  step: StepOf<'GiveUpSuccessor' | 'RecordFailedChanges'>,
  lease: Lease,
): Promise<void> {
  const { event, because } = step;
  const writer = event
    ? store.withEvent(warning(event, `${CONSEQUENCES[event]}, because ${because}`))
    : store;
  return writer.recordFailedChanges(lease, step, now());
}
