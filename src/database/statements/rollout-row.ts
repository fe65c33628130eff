/** Converts between a rollout and its columns in `fleet_upgrades`. */
import {
  rolloutOf,
  storedRollout,
  type Rollout,
  type StoredDrain,
  type StoredRollout,
} from '../../domain/fleet-upgrades/rollout';
import type { FleetUpgrade, Prisma } from '../../generated/prisma/client';

export const rolloutFrom = (row: Pick<FleetUpgrade, keyof StoredRollout>): Rollout =>
  rolloutOf({
    ...row,
    patchOnly: row.patchOnly === true,
    converts: row.converts === true,
    drain: row.drain as StoredDrain | null,
  });

export function rolloutColumns(rollout: Rollout): Pick<Prisma.FleetUpgradeCreateInput, keyof StoredRollout> {
  const { drain, ...columns } = storedRollout(rollout);
  return { ...columns, ...(drain && { drain: { ...drain } }) };
}
