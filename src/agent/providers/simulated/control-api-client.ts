import { parseJson } from '../../../platform/plumbing/parse-json';
import type { ControlApiProblem } from '../../../simulator/control-api/control-api-types';
import { ProviderError } from '../../sdk/infra-provider';
import { limitTime, throwIfAborted } from '../../sdk/wait';

const TIMEOUT_MS = 10_000;

export class ControlApiClient {
  private readonly base: string;

  constructor(
    url: string,
    private readonly token: string,
  ) {
    this.base = url.replace(/\/+$/, '');
  }

  /** Calls the control API; undefined if the resource is not found. */
  async call<T>(method: string, path: string, signal: AbortSignal, body?: object): Promise<T | undefined> {
    let response: Response;
    let text: string;
    const limit = limitTime(TIMEOUT_MS, [signal]);
    try {
      response = await fetch(`${this.base}${path}`, {
        method,
        headers: { authorization: `Bearer ${this.token}`, 'content-type': 'application/json' },
        signal: limit.signal,
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      });
      text = await response.text();
    } catch (error) {
      throwIfAborted(signal);
      const reason = limit.signal.aborted ? 'timed out' : codeOf(error);
      throw new ProviderError('DEPENDENCY', `the simulated cloud cannot be reached (${reason})`);
    } finally {
      limit.end();
    }
    if (response.status === 404) {
      return undefined;
    }
    if (!response.ok) {
      throw problemOf(response.status, text);
    }
    return text === '' ? undefined : (parse(text) as T);
  }

  async expect<T>(method: string, path: string, signal: AbortSignal, body?: object): Promise<T> {
    const answer = await this.call<T>(method, path, signal, body);
    if (answer === undefined) {
      throw new ProviderError('DEPENDENCY', 'the simulated cloud does not support this call');
    }
    return answer;
  }
}

/** Leaves out the message, because `fetch` quotes a header that it refuses, such as the token. */
function codeOf(error: unknown): string {
  return (error as { cause?: NodeJS.ErrnoException }).cause?.code ?? 'check its URL and the agent token';
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    throw new ProviderError('DEPENDENCY', 'the simulated cloud returned invalid JSON');
  }
}

function problemOf(code: number, text: string): ProviderError {
  switch (code) {
    case 400:
      return new ProviderError(
        'INVALID_CONFIG',
        `the simulated cloud rejected the request: ${detailOf(text)}`,
        {
          retryable: false,
        },
      );
    case 401:
    case 403:
      return new ProviderError('DEPENDENCY', 'the simulated cloud rejected the agent token');
    case 409:
      return new ProviderError('DEPENDENCY', `the simulated cloud rejected the request: ${detailOf(text)}`);
    case 429:
      return new ProviderError('RATE_LIMITED', 'the simulated cloud rate limit was exceeded');
    default:
      return new ProviderError('DEPENDENCY', `the simulated cloud failed (HTTP ${code})`);
  }
}

const detailOf = (text: string): string =>
  (parseJson(text) as ControlApiProblem | undefined)?.error ?? 'no reason given';
