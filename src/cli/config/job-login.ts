/** Logs a CI job in with its ID token. All of the job's commands share the login. */
import { ApiClient } from '../api/api-client';
import { ApiError } from '../api/read-problem';
import type { Server } from '../api/send-request';
import { CliError } from '../cli-error';
import { EXIT } from '../exit-codes';
import type { Terminal } from '../terminal/terminal';
import { cachePath } from './config-file';
import { JobFolder, type SavedLogin } from './job-folder';
import { jobTokensOf } from './job-tokens';

/** A job that can get another token renews its login this long before the end, so a new connection has most of the hour. */
const RENEW_BEFORE_MS = 50 * 60_000;
/** A login with more time left than this stays in use if it cannot be renewed now. */
const LAST_MS = 10 * 60_000;

const isEnded = (error: unknown): boolean =>
  error instanceof ApiError && error.problem.code === 'JOB_TOKEN_USED';

export async function logInJob(
  terminal: Terminal,
  server: Server,
  tenant: string,
  setting: string,
): Promise<{ readonly token: string; readonly renewAt: number }> {
  const { secret, isRenewable, fetchToken } = jobTokensOf(terminal, setting, server.endpoint);
  const root = cachePath(terminal, 'jobs');
  const folder = new JobFolder(root, { endpoint: server.endpoint, tenant, secret });
  const endOf = ({ expiresAt }: SavedLogin): number =>
    Date.parse(expiresAt) - (isRenewable ? RENEW_BEFORE_MS : 0);
  const saved = folder.readLogin();
  if (saved !== undefined && terminal.now() < endOf(saved)) {
    return { token: saved.token, renewAt: endOf(saved) };
  }
  if (saved !== undefined && !isRenewable) {
    throw new CliError(`the job's login ended at ${saved.expiresAt}`, {
      exitCode: EXIT.denied,
      why: ['a login lasts an hour, and the token in QUORATE_ID_TOKEN gives only one'],
      next: 'split the job, or put a second token into QUORATE_ID_TOKEN',
    });
  }
  const canWait = saved !== undefined && Date.parse(saved.expiresAt) - terminal.now() > LAST_MS;
  const exchange = async (key: string): Promise<SavedLogin> => {
    const body = { token: await fetchToken(), tenant, key };
    const terms = { isRepeatable: true, retryForMs: canWait ? 0 : undefined } as const;
    const login = {
      ...(await ApiClient.at(terminal, server).post('/auth/job-login', { body, ...terms })),
      key,
    };
    inCache(root, () => folder.saveLogin(login));
    return login;
  };
  const logInAnew = (): Promise<SavedLogin> => exchange(inCache(root, () => folder.keyAfter(saved)));
  // The same key extends the same login, whose open connections then stay.
  const login = await (saved?.key === undefined ? logInAnew() : exchange(saved.key)).catch(
    (error: unknown) => {
      if (saved?.key !== undefined && isEnded(error)) {
        return logInAnew();
      }
      if (canWait && !(error instanceof CliError && error.exitCode === EXIT.denied)) {
        return saved;
      }
      throw error;
    },
  );
  // A runner whose clock is far ahead must not log in for every request.
  return { token: login.token, renewAt: Math.max(endOf(login), terminal.now() + LAST_MS) };
}

function inCache<T>(root: string, write: () => T): T {
  try {
    return write();
  } catch (error) {
    throw new CliError(`the job's login cannot be saved in ${root}`, {
      why: [(error as Error).message],
      next: 'set XDG_CACHE_HOME to a folder that all commands of the job can write to',
    });
  }
}
