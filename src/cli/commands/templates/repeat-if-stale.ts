/** Starts an edit again, with its preview and its question, if another request has changed the cluster meanwhile. */
import { ApiError } from '../../api/read-problem';
import { CliError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import type { Terminal } from '../../terminal/terminal';

const MAX_ATTEMPTS = 5;

export class ConcurrentChangeError extends CliError {
  constructor(cluster: string) {
    super(`${cluster} was changed by another request; this command changed nothing`, {
      exitCode: EXIT.conflict,
      next: 'run the command again',
    });
  }
}

const isStale = (error: unknown): boolean =>
  error instanceof ConcurrentChangeError ||
  (error instanceof ApiError && error.problem.code === 'PREVIEW_STALE');

export async function repeatIfStale(terminal: Terminal, edit: () => Promise<void>): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      await edit();
      return;
    } catch (error) {
      if (!isStale(error) || attempt === MAX_ATTEMPTS) {
        throw error;
      }
      terminal.err('Another request changed the cluster; trying again\n');
    }
  }
}
