/** Identifies the machines under test, before anything is written to them. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { uuidAt } from '../../src/agent/check/talos-probe';

const TALOS_PORT = 50_000;
const TIMEOUT_MS = 20_000;

export interface TalosMachine {
  readonly address: string;
  readonly uuid: string;
}

/** Succeeds only in maintenance mode: a configured machine demands a client certificate. */
export async function identifyMachine(address: string): Promise<TalosMachine> {
  const uuid = await uuidAt(`${address}:${TALOS_PORT}`, TIMEOUT_MS).catch((cause: unknown) => {
    throw new Error(
      `No Talos machine in maintenance mode answers at ${address}:${TALOS_PORT}. Check the address, or boot the machine from a Talos image with an empty disk.`,
      { cause },
    );
  });
  if (/^[0-]*$/.test(uuid)) {
    throw new Error(`${address} has no SMBIOS UUID. Give the machine one (QEMU: -uuid).`);
  }
  return { address, uuid };
}

/** This host's address on the route to the machine. */
export async function localAddressFor(address: string): Promise<string> {
  const socket = connect({ host: address, port: TALOS_PORT, signal: AbortSignal.timeout(TIMEOUT_MS) });
  try {
    await once(socket, 'connect');
    return socket.localAddress ?? '';
  } finally {
    socket.destroy();
  }
}
