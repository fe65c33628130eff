import { CliError } from '../cli-error';
import { EXIT } from '../exit-codes';
import { ApiError } from './read-problem';

/** What a restart or an overload of the server looks like from here; everything else is an answer. */
export const isTransient = (error: unknown): error is CliError =>
  error instanceof CliError &&
  (error.exitCode === EXIT.unreachable ||
    error.exitCode === EXIT.limited ||
    (error instanceof ApiError && error.status >= 500));
