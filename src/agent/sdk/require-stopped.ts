import { ProviderError, type BaseProvider, type PowerState, type Work } from './infra-provider';
import { limitTime, unlessAborted } from './wait';

/** The lookup has a timeout, because the server cannot cancel a deprovision while the agent holds its lease. */
const LOOKUP_LIMIT_MS = 2 * 60_000;

export const notStopped = (state: PowerState): ProviderError =>
  new ProviderError(
    'DEPENDENCY',
    `cannot destroy the machine: it must be stopped, but its power state is ${state}`,
  );

/** @throws unless the machine is stopped or absent. */
export async function requireStopped(provider: BaseProvider, work: Work): Promise<void> {
  const { signal, end } = limitTime(LOOKUP_LIMIT_MS, [work.signal], () => notStopped('unknown'));
  const state = await unlessAborted(stateOf(provider, { ...work, signal }), signal).finally(end);
  if (state !== 'stopped' && state !== 'absent') {
    throw notStopped(state);
  }
}

async function stateOf(provider: BaseProvider, { request, signal }: Work): Promise<PowerState> {
  const { id: requestId, machineRef } = request;
  if (machineRef === undefined) {
    return 'unknown';
  }
  if (provider.powerControl !== undefined) {
    return provider.powerControl.state({ requestId, machineRef }, signal);
  }
  // Without power control, the server relied on the inventory. Check that the machine is still missing from it.
  const machines = await provider.list?.(signal);
  return machines?.every((one) => one.machineRef !== machineRef) === true ? 'absent' : 'unknown';
}
