/** Machine status events, which `talosctl reboot` waits for. */
import type { Event } from '../../../generated/proto/talos/machine/machine';
import { machineStatus } from '../resources/cosi-specs';
import { pause } from '../notifier';
import type { Machine } from '../machine-environment';

const POLL_MS = 200;

export async function* statusEvents(
  machine: Machine,
  withPast: boolean,
  gone: AbortSignal,
): AsyncGenerator<Event> {
  const look = async (): Promise<Buffer> => Buffer.from((await machineStatus(machine))[0]?.proto ?? []);
  // An empty event marks the start of the stream.
  yield { metadata: undefined, data: undefined, id: '', actorId: '' };
  let lastSent = withPast ? undefined : await look();
  for (let count = 1; !gone.aborted; await pause(POLL_MS, gone).catch(() => undefined)) {
    const value = await look();
    if (lastSent?.equals(value) !== true) {
      lastSent = value;
      const data = { typeUrl: 'talos/runtime/machine.MachineStatusEvent', value };
      yield { metadata: undefined, data, id: `${machine.bootId}-${count++}`, actorId: '' };
    }
  }
}
