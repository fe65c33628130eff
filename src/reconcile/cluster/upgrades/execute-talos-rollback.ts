/** Takes a machine back to its other boot slot, and records each stage. */
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import type { TalosRollback } from '../../../domain/planner/model/stored/machine-upgrade';
import { rollbackOfUpgrade } from '../../../domain/planner/observe/changes/observe-talos-versions';
import { DomainError } from '../../../domain/shared/errors';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows, MachineRow } from '../cluster-rows';
import { normal, warning, oneLine } from '../step-events';
import { findMachine, targetOf } from '../step-target';
import type { StepTools } from '../step-tools';

/** The call is recorded before it is sent, so that no other follows in the same boot, whatever becomes of this process. */
export async function rollBackTalos(
  tools: StepTools,
  { machineId, bootId, version, schematicId, to, forfeitLeadership, because }: StepOf<'RollBackTalos'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store, talos, now } = tools;
  const machine = findMachine(rows, machineId);
  const { hostname, upgrade, installerRun, talosRollback } = machine;
  const target = await targetOf(tools, rows, machine);
  if (forfeitLeadership) {
    await talos.forfeitLeadership(target);
  }
  const calls = (rollbackOfUpgrade(machine)?.calls ?? 0) + 1;
  const sent: TalosRollback = {
    version,
    ...(schematicId !== undefined && { schematicId }),
    to,
    bootId,
    sentAt: now(),
    calls,
  };
  const beforeCall = (): Promise<void> =>
    store
      .withEvent(warning('RollingBackTalos', `${hostname}: returning to Talos ${to}, because ${because}`))
      .changeMachine(lease, machineId, { talosRollback: sent });
  try {
    await talos.rollBack(target, { bootId, records: { upgrade, installerRun, talosRollback }, beforeCall });
  } catch (error) {
    if (!(error instanceof DomainError) || error.code !== 'MACHINE_REFUSED') {
      throw error;
    }
    return store
      .withEvent(warning('TalosRollbackFailed', `${hostname}: ${oneLine(error.message)}`))
      .changeMachine(lease, machineId, { talosRollback: { ...sent, answer: 'refused' } });
  }
  return store.changeMachine(lease, machineId, { talosRollback: { ...sent, answer: 'accepted' } });
}

export async function rebootAfterRollback(
  tools: StepTools,
  { machineId, because }: StepOf<'RebootAfterRollback'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const machine = findMachine(rows, machineId);
  await tools.store
    .withEvent(warning('RollingBackTalos', `${machine.hostname}: rebooting, because ${because}`))
    .changeMachine(lease, machineId, { talosRollback: { ...rollbackOf(machine), rebootedAt: tools.now() } });
  await tools.talos.reboot(await targetOf(tools, rows, machine));
}

/** A machine that has started an installed image after all is verified like any other that was upgraded. */
export function endTalosRollback(
  { store, now }: StepTools,
  { machineId, outcome, because }: StepOf<'EndTalosRollback'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const machine = findMachine(rows, machineId);
  const rollback = rollbackOf(machine);
  const { version: target, schematicId, to: from, bootId } = rollback;
  const isUpgraded = outcome === 'started' && machine.installerRun?.bootId === bootId;
  const image = { target, ...(schematicId !== undefined && { schematicId }) };
  const event =
    outcome === 'returned'
      ? normal('TalosRolledBack', `${machine.hostname}: ${because}`)
      : warning('TalosRollbackFailed', `${machine.hostname}: Talos was not rolled back: ${because}`);
  return store.withEvent(event).changeMachine(lease, machineId, {
    talosRollback: { ...rollback, outcome, endedAt: now() },
    ...(isUpgraded && {
      upgrade: { kind: 'upgrade', ...image, from, bootId, sentAt: now() },
    }),
  });
}

function rollbackOf({ talosRollback }: MachineRow): TalosRollback {
  if (talosRollback === undefined) {
    throw new Error('the plan follows a rollback that its snapshot does not have');
  }
  return talosRollback;
}
