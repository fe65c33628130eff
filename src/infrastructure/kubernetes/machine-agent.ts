import { Agent, type RequestOptions } from 'node:https';
import type { Duplex } from 'node:stream';
import { connect, type ConnectionOptions } from 'node:tls';
import { dialMachine } from '../../platform/network/machine-dialer';

const CONNECT_MS = 5_000;

export interface MachineRequestOptions extends RequestOptions {
  readonly connectMs?: number | undefined;
}

/** An HTTPS agent that connects through the machine dialer. A destroyed request reports its error only once it is connected. */
export class MachineAgent extends Agent {
  override createConnection(
    options: MachineRequestOptions,
    done: (error: Error | null, socket: Duplex) => void,
  ): undefined {
    dialMachine(
      { host: options.host ?? '', port: Number(options.port) },
      options.connectMs ?? CONNECT_MS,
    ).then(
      (socket) => done(null, connect({ ...(options as ConnectionOptions), socket })),
      done as (error: unknown) => void,
    );
  }
}
