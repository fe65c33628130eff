import { CliError } from '../cli-error';
import { EXIT } from '../exit-codes';

/** Undefined if the server answers 404, as one of an older release does for a route that only adds to a command's output. */
export async function unlessMissing<T>(answer: Promise<T>): Promise<T | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof CliError && error.exitCode === EXIT.notFound) {
      return undefined;
    }
    throw error;
  }
}
