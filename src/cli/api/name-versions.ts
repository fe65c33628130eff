/** Turns a failure that comes from a server of another release into one error that names both versions. */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { IncomingMessage } from 'node:http';
import { isUnknownToServer, VERSION_HEADER } from '../../domain/shared/version-mismatch';
import { CliError } from '../cli-error';
import { ApiError } from './read-problem';

/** The versions of the servers that have answered the running command. There are two while Quorate is being upgraded. */
const serverVersions = new AsyncLocalStorage<Set<string>>();

export function noteServerVersion({ headers }: IncomingMessage): void {
  const version = headers[VERSION_HEADER];
  if (typeof version === 'string') {
    serverVersions.getStore()?.add(version);
  }
}

class VersionMismatchError extends CliError {
  override document(): Readonly<Record<string, unknown>> {
    return { ...super.document(), code: 'VERSION_MISMATCH' };
  }
}

/** Undefined if the error does not come from the API's routes or fields. Reading an absent field throws a TypeError. */
function describeMismatch(error: unknown): string[] | undefined {
  if (error instanceof CliError && error.options.cause !== undefined) {
    const why = describeMismatch(error.options.cause);
    return why && [error.message, ...why];
  }
  if (error instanceof ApiError && isUnknownToServer(error.problem)) {
    return [`The server does not know this request: ${error.message}`, ...(error.options.why ?? [])];
  }
  return error instanceof TypeError
    ? [
        `The server's answer lacks what the CLI needs: ${error.message}`,
        'If the command makes a change, check whether it took effect.',
      ]
    : undefined;
}

export async function namingVersions(own: string, command: () => Promise<unknown>): Promise<void> {
  const versions = new Set<string>();
  try {
    await serverVersions.run(versions, command);
  } catch (error) {
    const other = [...versions].find((version) => version !== own);
    const why = describeMismatch(error);
    if (other === undefined || why === undefined) {
      throw error;
    }
    throw new VersionMismatchError(`this CLI is version ${own}, but the server is version ${other}`, {
      why,
      next: `use the CLI of version ${other}; if Quorate is being upgraded, try again once every server is`,
    });
  }
}
