/** Lets a machine's installer switch its boot slots at most once in each boot; see `installer-run.ts`. */
import { beginRun, mayStillRun, type InstallerImage } from '../../../domain/machines/installer-run';
import { DomainError } from '../../../domain/shared/errors';
import type { InstallerGuard } from '../../ports/talos-machines';
import type { Lease } from '../../runtime/lease';
import type { MachineRow } from '../cluster-rows';
import type { StepTools } from '../step-tools';

/** @param plannedBootId the boot for which the upgrade was planned. A probe in maintenance mode reads none. */
export function guardInstaller(
  { store, now }: StepTools,
  lease: Lease,
  machine: MachineRow,
  image: InstallerImage,
  plannedBootId?: string,
): InstallerGuard {
  const last = machine.installerRun;
  return {
    hasRun(bootId) {
      if (plannedBootId !== undefined && bootId !== plannedBootId) {
        throw new DomainError('stale', 'MACHINE_REBOOTED', 'the machine has rebooted since its last probe');
      }
      if (last?.bootId === bootId && mayStillRun(last, now())) {
        throw new DomainError('unavailable', 'MACHINE_BUSY', 'an earlier installer may still be running');
      }
      return last?.bootId === bootId;
    },
    async begin(bootId) {
      const run = beginRun(last, { ...image, bootId, startedAt: now() });
      await store.changeMachine(lease, machine.id, { installerRun: run });
      return (end) =>
        store.changeMachine(lease, machine.id, {
          installerRun: end === 'unchanged' ? null : { ...run, state: end },
        });
    },
  };
}
