import { isSameMachine } from '../../domain/machine/refuse-impostor';
import { DomainError } from '../../domain/shared/errors';
import type { TalosTarget } from '../../reconcile/ports/talos-machines';
import { hardware } from './gather-machine-facts';
import type { TalosConnection } from './talos-connection';

/**
 * A machine without a config trusts everybody and proves nothing, and a config holds the secrets of its cluster. Before it
 * leaves, whoever listens says once more, and on the same connection, that it is the machine which the provider means: the
 * provider may be a tenant's that names the address of somebody else.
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
