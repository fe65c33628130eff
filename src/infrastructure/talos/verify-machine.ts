import { isSameMachine } from '../../domain/machines/refuse-impostor';
import { DomainError } from '../../domain/shared/errors';
import type { TalosTarget } from '../../reconcile/ports/talos-machines';
import { hardware } from './probe/gather-machine-facts';
import type { TalosConnection } from './connection/talos-connection';

/**
 * An unconfigured machine is unauthenticated, and a config holds cluster secrets. So the machine's identity is checked on
 * the same connection before sending: a tenant's provider could report another machine's address.
 */
export async function verifyMachine(
  connection: TalosConnection,
  { machineId, talosEndpoint }: TalosTarget,
  deadline: number,
): Promise<void> {
  if (machineId === undefined) {
    return;
  }
  const { uuid } = await hardware(connection, deadline).catch(() => ({ uuid: undefined }));
  if (uuid === undefined || !isSameMachine(machineId, uuid)) {
    const message = `the machine at ${talosEndpoint} is not the one its provider reported`;
    throw new DomainError('unavailable', 'MACHINE_UNREACHABLE', message);
  }
}
