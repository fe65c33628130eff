/** The record of a reboot for a config change or a renewal. */
import type { MachineView } from '../../model/cluster-snapshot';
import type { SentUpgrade } from '../../model/stored/machine-upgrade';
import { latestUpgradeOf, talosVersionState } from './observe-talos-versions';

/** It keeps a failed upgrade that the machine has left, because only that record may halt the attempt at the release. */
export function recordOfReboot(
  machine: Pick<MachineView, 'upgrade' | 'facts'>,
  reboot: Pick<SentUpgrade, 'kind' | 'target' | 'bootId' | 'sentAt'>,
): SentUpgrade {
  const earlier = latestUpgradeOf(machine);
  const isKept =
    earlier?.kind === 'upgrade' &&
    earlier.failure !== undefined &&
    talosVersionState(machine, earlier.target, earlier.schematicId) !== 'current';
  return { ...reboot, ...(isKept && { failedUpgrade: earlier }) };
}
