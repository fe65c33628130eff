import { DomainError } from './errors';

/** A call timed out while this process was too slow to take the answer. It says nothing about the machine. */
export class WorkerLags extends DomainError {
  constructor() {
    super('unavailable', 'WORKER_LAGS', 'a call timed out while Quorate itself was too slow');
  }
}

/** For `catch`: turns that error into a missing result, and rethrows any other. */
export function ignoreLag(error: unknown): undefined {
  if (!(error instanceof WorkerLags)) {
    throw error;
  }
  return undefined;
}
