/** Records the beginning and the early end of a Talos upgrade by a new machine. */
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows } from '../cluster-rows';
import { normal, warning } from '../step-events';
import { findMachine } from '../step-target';
import type { StepTools } from '../step-tools';

export function beginUpgradeReplacement(
  { store, now }: StepTools,
  { machineId, target: hostname, from, to }: StepOf<'BeginUpgradeReplacement'>,
  lease: Lease,
): Promise<void> {
  return store
    .withEvent(normal('UpgradeStarted', `${hostname}: Talos ${from} to ${to}, by a new machine`))
    .recordUpgradeReplacement(lease, machineId, { state: 'running', target: to, at: now() });
}

/** A halt is recorded as a failed upgrade of the old machine, so it is reported and retried like any other. */
export function endUpgradeReplacement(
  { store, now }: StepTools,
  { machineId, target: hostname, to, outcome, because, schematicId }: StepOf<'EndUpgradeReplacement'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  switch (outcome) {
    case 'withdrawn':
      return store
        .withEvent(normal('ReplacementWithdrawn', `${hostname}: the upgrade stopped, because ${because}`))
        .recordUpgradeReplacement(lease, machineId, null);
    case 'in-place':
      return store
        .withEvent(warning('UpgradingInPlace', `${hostname}: the upgrade reboots it, because ${because}`))
        .recordUpgradeReplacement(lease, machineId, { state: 'in-place', target: to, at: now() });
    case 'halted':
      return store
        .withEvent(warning('RolledBack', `${hostname}: Talos was not upgraded, because ${because}`))
        .recordUpgradeReplacement(lease, machineId, null, {
          kind: 'upgrade',
          target: to,
          sentAt: now(),
          bootId: findMachine(rows, machineId).history.bootId ?? '',
          failure: 'RolledBack',
          successorFault: because,
          ...(schematicId !== undefined && { schematicId }),
        });
  }
}
