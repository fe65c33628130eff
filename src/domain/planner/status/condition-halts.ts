import type { ConditionReason } from '../../shared/condition-names';
import type { StuckObject } from '../model/cluster-plan';
import type { Remedy } from '../model/remedy';
import { TENANT_COMMANDS } from './advised-commands';
import { tenantActs } from './remedies';

/** Lists the halts that have no stuck object, and show only as the reason of a condition. */
export function haltsInConditions(
  cluster: string,
  conditions: readonly { readonly reason: string; readonly message: string }[],
): (Pick<StuckObject, 'name' | 'waitsFor' | 'message'> & Remedy)[] {
  const { retry, unlock, sync } = TENANT_COMMANDS;
  const remedies: Partial<Record<ConditionReason, Remedy>> = {
    Aborted: tenantActs('To continue the upgrade, run:', retry(cluster)),
    DroppedApisInUse: tenantActs('Update those clients, or upgrade anyway:', retry(cluster)),
    Locked: tenantActs('Remove the lock from the template, or run:', unlock(cluster, 'MACHINE')),
    ManifestRefused: tenantActs('Fix the manifest, then run:', sync()),
    VersionAhead: tenantActs('Set that version in the template, then run:', sync()),
  };
  return Object.entries(remedies).flatMap(([waitsFor, remedy]) => {
    const condition = conditions.find(({ reason }) => reason === waitsFor);
    return condition === undefined
      ? []
      : [{ name: cluster, waitsFor, message: condition.message, ...remedy }];
  });
}
