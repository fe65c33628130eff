import { ApiClient } from '../../api/api-client';
import { ApiError } from '../../api/read-problem';
import { CliError } from '../../cli-error';
import type { Context } from '../../config/config-file';
import type { Terminal } from '../../terminal/terminal';

const TIMEOUT_MS = 10_000;
const STAYS_VALID = 'The saved token is not a login, and stays valid until it expires or is revoked';

/** Ends a context's login on its server. Returns a sentence that says what happened, or the error if that is unknown. */
export async function endLogin(terminal: Terminal, context: Context): Promise<string | CliError> {
  const api = ApiClient.at(terminal, context, context.token);
  try {
    const { ended } = await api.delete('/auth/token', { timeoutMs: TIMEOUT_MS });
    return ended ? 'Ended the saved login on the server' : STAYS_VALID;
  } catch (error) {
    if (!(error instanceof CliError)) {
      throw error;
    }
    const code = error instanceof ApiError ? error.problem.code : undefined;
    // A support session's token may not call this. A login is refused only if its role changes during the request.
    if (code === 'FORBIDDEN' && context.renewable !== true) {
      return STAYS_VALID;
    }
    return code === 'TOKEN_INVALID' || code === 'SUPPORT_SESSION_ENDED'
      ? 'The server already refuses the saved token'
      : error;
  }
}
