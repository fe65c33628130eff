/** Warns before a reboot starts an installed image outside its upgrade, or one that the cluster no longer wants. */
import type { ClusterStep } from '../../../domain/planner/model/cluster-step';
import { pendingRun } from '../../../domain/planner/observe/changes/observe-installed-image';
import { describeInstalledImage, whyUnwanted } from '../../../domain/planner/status/describe-installed-image';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows } from '../cluster-rows';
import { buildSnapshot } from '../observe/build-snapshot';
import type { StepTools } from '../step-tools';

/** Whether the step certainly reboots a machine that the cluster keeps. A config rollback learns that only from Talos. */
export function rebootsMachine(step: ClusterStep, { cluster }: ClusterRows): boolean {
  return (
    step.type === 'UpgradeTalos' ||
    step.type === 'RebootIntoConfig' ||
    (step.type === 'RepairMachine' && step.action !== 'RestartKubelet') ||
    (step.type === 'ResetMachine' && cluster.restore !== undefined)
  );
}

export async function warnOfInstalledImage(
  { store, settings, now }: StepTools,
  { type, machineId }: { readonly type: ClusterStep['type']; readonly machineId: string },
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const row = rows.machines.find(({ id }) => id === machineId);
  const run = row && pendingRun(row);
  if (run === undefined) {
    return;
  }
  const snapshot = buildSnapshot(rows, settings, now());
  const machine = snapshot.machines.find(({ id }) => id === machineId);
  const message = machine && describeInstalledImage(snapshot, machine);
  if (machine === undefined || message === undefined) {
    return;
  }
  if (
    type !== 'UpgradeTalos' ||
    run.state === 'failed' ||
    whyUnwanted(snapshot, machine, run) !== undefined
  ) {
    await store.recordEvent(lease, { type: 'Warning', reason: 'RebootStartsInstalledImage', message });
  }
}
