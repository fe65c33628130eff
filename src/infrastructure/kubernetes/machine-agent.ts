import type { ClientRequest } from 'node:http';
import { Agent, type RequestOptions } from 'node:https';
import type { Duplex } from 'node:stream';
import { connect, type ConnectionOptions } from 'node:tls';
import { dialMachine } from '../../platform/network/machine-dialer';

const CONNECT_MS = 5_000;

/** Agent options for calls that are repeated every minute. An API server closes an idle connection after 90 seconds. */
export const KEPT_FOR_NEXT_MINUTE = { keepAlive: true, keepAliveMsecs: 30_000, timeout: 80_000 } as const;

/** Whether the server had closed a kept connection, so that the request needs another. */
export const isStaleConnection = (
  { reusedSocket }: ClientRequest,
  { code }: NodeJS.ErrnoException,
): boolean => reusedSocket && (code === 'ECONNRESET' || code === 'EPIPE');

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
