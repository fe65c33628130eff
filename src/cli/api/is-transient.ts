import { CliError } from '../cli-error';
import { EXIT } from '../exit-codes';
import { ApiError } from './read-problem';

/** Whether the error looks like a server restart or overload. */
export const isTransient = (error: unknown): error is CliError =>
  error instanceof CliError &&
  (error.exitCode === EXIT.unreachable ||
    error.exitCode === EXIT.limited ||
    (error instanceof ApiError && error.status >= 500));
