/** Reboots a machine to renew it. It is recorded first, so that no other control-plane machine is disrupted. */
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import { recordOfReboot } from '../../../domain/planner/observe/changes/config-reboot';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows } from '../cluster-rows';
import { normal } from '../step-events';
import { findMachine, targetOf } from '../step-target';
import type { StepTools } from '../step-tools';

export async function rebootForRenewal(
  tools: StepTools,
  { machineId, version, bootId, forfeitLeadership, because }: StepOf<'RebootForRenewal'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store, talos, now } = tools;
  const machine = findMachine(rows, machineId);
  const target = await targetOf(tools, rows, machine);
  if (forfeitLeadership) {
    await talos.forfeitLeadership(target);
  }
  const upgrade = recordOfReboot(machine, { kind: 'renewal', target: version, bootId, sentAt: now() });
  await store
    .withEvent(normal('RenewalStarted', `${machine.hostname}: ${because}`))
    .changeMachine(lease, machineId, { upgrade });
  await talos.reboot(target);
}
