import type { Socket } from 'node:net';
import { dialMachine, splitEndpoint } from '../../platform/network/machine-dialer';

const CONNECT_TIMEOUT_MS = 3_000;

/** Timeout for a client that neither reads nor closes. */
const SILENCE_MS = 60_000;

const pipe = (from: Socket, to: Socket): void => void from.pipe(to);

/** Pipes bytes both ways until one side closes. */
export function joinSockets(client: Socket, machine: Socket, forward = pipe): void {
  client.once('close', () => machine.destroy());
  machine.once('close', () => {
    // A slow client may still have unread data. Drain its input, or the kernel would reset the connection.
    client.setTimeout(SILENCE_MS, () => client.destroy()).end();
    client.unpipe(machine).resume();
  });
  forward(client, machine);
  forward(machine, client);
}

/** Connects to the first machine that accepts. `onFailure` is called as soon as one does not. */
export async function dialFirst(
  endpoints: readonly string[],
  onFailure?: () => void,
): Promise<Socket | undefined> {
  for (const endpoint of endpoints) {
    const socket = await dialMachine(splitEndpoint(endpoint), CONNECT_TIMEOUT_MS).catch(() => undefined);
    if (socket !== undefined) {
      return socket;
    }
    onFailure?.();
  }
  return undefined;
}
