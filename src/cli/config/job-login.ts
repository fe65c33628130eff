/** Logs a CI job in with its ID token. All of the job's commands share the login. */
import { ApiClient } from '../api/api-client';
import type { Server } from '../api/send-request';
import { CliError } from '../cli-error';
import { EXIT } from '../exit-codes';
import type { Terminal } from '../terminal/terminal';
import { cachePath } from './config-file';
import { JobFolder, type SavedLogin } from './job-folder';
import { jobTokensOf } from './job-tokens';

/** A job that can get another token replaces its login this long before the end. */
const RENEW_BEFORE_MS = 10 * 60_000;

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
  const key = inCache(root, () => folder.keyAfter(saved));
  const body = { token: await fetchToken(), tenant, key };
  const login = await ApiClient.at(terminal, server).post('/auth/job-login', { body, isRepeatable: true });
  inCache(root, () => folder.saveLogin(login));
  // A runner whose clock is far ahead must not log in for every request.
  return { token: login.token, renewAt: Math.max(endOf(login), terminal.now() + RENEW_BEFORE_MS) };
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
