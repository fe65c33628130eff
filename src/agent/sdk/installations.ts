/** Uses a provider's `InstallationControl`. */
import type { AgentLog } from './agent-log';
import { ProviderError, type BaseProvider, type InventoryMachine, type Work } from './infra-provider';
import { messageOf } from './provider-connection';
import { throwIfAborted, unlessAborted } from './wait';

export const supportsRejoin = ({ installation, powerControl }: BaseProvider): boolean =>
  installation !== undefined && powerControl !== undefined;

/** @throws unless the machine exists and is stopped afterwards. A running one could pass on its fresh secret. */
export async function stopForRejoin(
  { installation, powerControl }: BaseProvider,
  { request: { id: requestId, machineRef = '' }, signal }: Work,
): Promise<void> {
  const machine = { requestId, machineRef };
  await installation?.stop(machine, signal);
  const state = (await powerControl?.state(machine, signal)) ?? 'unknown';
  if (state !== 'stopped') {
    throw new ProviderError(
      'DEPENDENCY',
      `cannot restart the machine: after a stop, its power state is ${state}`,
    );
  }
}

/** A failure is only logged, because the next inventory lists the machine again. */
export async function finishInstallations(
  { installation }: BaseProvider,
  installed: readonly InventoryMachine[],
  log: AgentLog,
  signal: AbortSignal,
): Promise<void> {
  if (installation?.finish === undefined) {
    return;
  }
  for (const { requestId = '', machineRef } of installed) {
    throwIfAborted(signal);
    try {
      await unlessAborted(installation.finish({ requestId, machineRef }, signal), signal);
      log.info('the machine has booted from its disk', { requestId, machineRef });
    } catch (error) {
      log.warn('cannot remove the install media', { requestId, machineRef, reason: messageOf(error) });
    }
  }
}

/** A rejoin never creates a machine: the new one would pass for the old. */
export const missingForRejoin = (): ProviderError =>
  new ProviderError('DEPENDENCY', 'the machine was deleted before it could be restarted');
