/** Finds the image that an installer has written, and that the machine starts at its next reboot. */
import type { InstallerRun } from '../../../machines/installer-run';
import type { MachineView } from '../../model/cluster-snapshot';

type Recorded = Pick<MachineView, 'installerRun' | 'facts' | 'history'>;

/** Returns the installer run of the machine's current boot, or of the last one that was seen. */
export function pendingRun({ installerRun, facts, history }: Recorded): InstallerRun | undefined {
  return installerRun?.bootId === (facts?.bootId ?? history.bootId) ? installerRun : undefined;
}
