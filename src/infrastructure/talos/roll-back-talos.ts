/** Sends Talos's Rollback, which flips the default boot entry and reboots without any check. */
import { refuseIllegalRollback } from '../../domain/versions/check-upgrade-call';
import { MachineServiceService } from '../../generated/proto/talos/machine/machine';
import { unary } from '../../platform/plumbing/grpc-unary';
import type { TalosRollbackCall } from '../../reconcile/ports/talos-machines';
import type { TalosConnection } from './connection/talos-connection';
import { bootId, talosVersion } from './probe/gather-machine-facts';

/** It asks the machine first, because Talos may have reverted by itself since the last probe. */
export async function rollBack(
  connection: TalosConnection,
  call: TalosRollbackCall,
  deadline: number,
): Promise<void> {
  const running = { ...(await talosVersion(connection, deadline)), ...(await bootId(connection, deadline)) };
  refuseIllegalRollback(running, call.bootId, call.records);
  await call.beforeCall();
  await unary(connection.machine, MachineServiceService.rollback, {}, deadline);
}
