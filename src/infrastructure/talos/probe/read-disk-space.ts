import { status } from '@grpc/grpc-js';
import { diskSpaceOf } from '../../../domain/machines/disk-space';
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import { HOUR_MS } from '../../../domain/shared/units';
import { MachineServiceService } from '../../../generated/proto/talos/machine/machine';
import { unary } from '../../../platform/plumbing/grpc-unary';
import { isServiceError } from '../connection/call-failures';
import type { TalosConnection } from '../connection/talos-connection';

/**
 * The call covers every mount, so a pod's dead network volume can make it hang. It therefore gets only half of the time,
 * which keeps the worker from looking slow, and is not repeated soon after a timeout.
 */
const PAUSE_MS = HOUR_MS;
const pausedUntil = new WeakMap<TalosConnection, number>();

/** Never rejects. The fact is absent if the call fails, or if /var is not mounted. */
export async function readDiskSpace(
  connection: TalosConnection,
  deadline: number,
): Promise<Pick<MachineFacts, 'diskSpace'>> {
  if (performance.now() < (pausedUntil.get(connection) ?? 0)) {
    return {};
  }
  try {
    const halfway = Math.round((Date.now() + deadline) / 2);
    const { messages } = await unary(connection.machine, MachineServiceService.mounts, {}, halfway);
    const mount = messages[0]?.stats.findLast(({ mountedOn, size }) => mountedOn === '/var' && size > 0n);
    return mount === undefined
      ? {}
      : { diskSpace: diskSpaceOf((100 * Number(mount.available)) / Number(mount.size)) };
  } catch (error) {
    if (isServiceError(error) && error.code === status.DEADLINE_EXCEEDED) {
      pausedUntil.set(connection, performance.now() + PAUSE_MS);
    }
    return {};
  }
}
