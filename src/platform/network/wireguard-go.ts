import { setTimeout as sleep } from 'node:timers/promises';
import { acceptsConnections } from '../plumbing/sockets';
import { SupervisedProcess } from '../supervised-process';

const START_TIMEOUT_MS = 30_000;

export class WireGuardGo {
  readonly process: SupervisedProcess;
  lastLine = '';

  constructor(private readonly name: string) {
    this.process = new SupervisedProcess(['wireguard-go', '-f', name], (line) => (this.lastLine = line));
  }

  /**
   * Do not run `wg` on the interface before this resolves. It deletes a control socket that refuses the connection,
   * and wireguard-go exits if that happens while it replaces the socket of a killed predecessor.
   */
  async ready(signal?: AbortSignal): Promise<void> {
    const deadline = Date.now() + START_TIMEOUT_MS;
    while (!(await acceptsConnections({ path: `/var/run/wireguard/${this.name}.sock` }))) {
      if (!this.process.running || Date.now() > deadline) {
        throw new Error(`wireguard-go did not start: ${this.lastLine}`);
      }
      await sleep(20, undefined, { signal });
    }
  }
}
