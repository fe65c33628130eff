/** Where a CI job's ID tokens come from: QUORATE_ID_TOKEN is one, or the word `github`. */
import { parseJson } from '../../platform/plumbing/parse-json';
import { isOk, sendRequest, textOf } from '../api/send-request';
import { CliError, usageError } from '../cli-error';
import { EXIT } from '../exit-codes';
import type { Terminal } from '../terminal/terminal';

const TIMEOUT_MS = 30_000;
const PAUSES_MS = [500, 2_000];

export interface JobTokens {
  /** Known to all commands of this job, and to no other job. */
  readonly secret: string;
  /** Each call of `fetchToken` returns a new token. */
  readonly isRenewable: boolean;
  readonly fetchToken: () => Promise<string>;
}

/** @param audience the server's address. The server must not choose it, or it could ask for another service's token. */
export function jobTokensOf(terminal: Terminal, setting: string, audience: string): JobTokens {
  if (setting !== 'github') {
    if (setting.split('.').length !== 3) {
      throw usageError(
        'QUORATE_ID_TOKEN is neither an ID token nor "github"',
        'on GitLab, declare it under id_tokens; an API token belongs in QUORATE_TOKEN',
      );
    }
    return { secret: setting, isRenewable: false, fetchToken: async () => setting };
  }
  const { ACTIONS_ID_TOKEN_REQUEST_URL: address = '', ACTIONS_ID_TOKEN_REQUEST_TOKEN: secret = '' } =
    terminal.env;
  if (!URL.canParse(address) || secret === '') {
    throw new CliError('GitHub Actions gives this job no ID token', {
      exitCode: EXIT.denied,
      why: ['ACTIONS_ID_TOKEN_REQUEST_URL or ACTIONS_ID_TOKEN_REQUEST_TOKEN is not set'],
      next: 'add "id-token: write" to the permissions of the job; a pull request from a fork cannot have it',
    });
  }
  const url = new URL(address);
  url.searchParams.set('audience', audience);
  return { secret, isRenewable: true, fetchToken: () => askGitHub(terminal, url, secret) };
}

async function askGitHub(terminal: Terminal, url: URL, secret: string): Promise<string> {
  const pauses = [...PAUSES_MS];
  for (;;) {
    try {
      return await requestToken(url, secret);
    } catch (error) {
      const pauseMs = pauses.shift();
      if (pauseMs === undefined) {
        throw new CliError('GitHub Actions did not return an ID token', {
          why: [(error as Error).message],
          next: 'run the job again',
        });
      }
      await terminal.pause(pauseMs);
    }
  }
}

async function requestToken(url: URL, secret: string): Promise<string> {
  const headers = { authorization: `Bearer ${secret}`, accept: 'application/json' };
  const response = await sendRequest(url, { headers, signal: AbortSignal.timeout(TIMEOUT_MS), tls: {} });
  const { value } = (parseJson(await textOf(response)) ?? {}) as { value?: unknown };
  if (!isOk(response) || typeof value !== 'string') {
    throw new Error(`${url.host} answered with HTTP ${response.statusCode} and no token`);
  }
  return value;
}
