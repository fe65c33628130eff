/** How a replica of the link role tells the others, and load balancers, whether it is the active one. */
import { get, type ServerResponse } from 'node:http';
import { REPLICA_STATES, type ReplicaState } from '../../domain/link/link-lease';
import { splitEndpoint } from '../../platform/network/machine-dialer';

export const ACTIVE_PATH = '/active';
const STATE_HEADER = 'quorate-replica-state';
const TIMEOUT_MS = 1_000;

export function answerState(response: ServerResponse, state: ReplicaState): void {
  response.writeHead(state === 'active' ? 200 : 503, { [STATE_HEADER]: state }).end();
}

/** Undefined if the replica does not answer. */
export const askState = (address: string): Promise<ReplicaState | undefined> =>
  new Promise((resolve) => {
    const options = { path: ACTIVE_PATH, agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) };
    get({ ...splitEndpoint(address), ...options }, (response) => {
      response.destroy();
      resolve(REPLICA_STATES.find((state) => state === response.headers[STATE_HEADER]));
    }).on('error', () => resolve(undefined));
  });
