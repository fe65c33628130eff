import type { IncomingMessage } from 'node:http';
import { CliError, usageError } from '../cli-error';
import type { Target } from '../config/resolve-target';
import { EXIT } from '../exit-codes';
import { toApiError, type ApiError } from './read-problem';
import { isOk, sendRequest, textOf } from './send-request';

const REQUEST_TIMEOUT_MS = 30_000;
/** The largest templates take a while to upload and check. */
const TEMPLATE_TIMEOUT_MS = 120_000;
const PAGE_SIZE = '500';

type Query = Readonly<Record<string, string | undefined>>;

export interface CallOptions {
  readonly query?: Query;
  readonly body?: unknown;
  /** The object version that was read. The call fails if it has changed since. */
  readonly version?: number;
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

/** The server did not respond. Waiting commands may retry. */
export class UnreachableError extends CliError {
  /** @param waitedMs is set if the request timed out. */
  constructor(endpoint: string, error: unknown, waitedMs?: number) {
    const [message, details] =
      waitedMs === undefined
        ? [
            'cannot be reached',
            { why: [reasonOf(error)], next: 'check the endpoint and that the server is running' },
          ]
        : [
            `did not respond within ${waitedMs / 1000} s`,
            { next: 'a change may still take effect; check its result before you try again' },
          ];
    super(`${endpoint} ${message}`, { exitCode: EXIT.unreachable, ...details });
  }
}

/** Node's `fetch failed` error holds the real reason in its `cause`. */
function reasonOf(error: unknown): string {
  const { cause = error } = error as { cause?: unknown };
  const { code, message } = cause as { code?: unknown; message?: unknown };
  return (
    [message, code].find((text): text is string => typeof text === 'string' && text !== '') ?? String(error)
  );
}

function refusal(response: IncomingMessage, text: string): ApiError {
  const requestId = response.headers['x-request-id'];
  return toApiError(response.statusCode ?? 0, text, typeof requestId === 'string' ? requestId : undefined);
}

export class ApiClient {
  constructor(readonly target: Target) {}

  /** Prefixes a path with the tenant: `clusters` becomes `tenants/acme/clusters`. */
  inTenant(path: string): string {
    if (this.target.tenant === '') {
      throw usageError('no tenant specified', 'add --tenant NAME, or set QUORATE_TENANT');
    }
    return `tenants/${encodeURIComponent(this.target.tenant)}/${path}`;
  }

  get<T>(path: string, options?: CallOptions): Promise<T> {
    return this.call<T>('GET', path, options);
  }

  post<T>(path: string, body: unknown, options?: CallOptions): Promise<T> {
    return this.call<T>('POST', path, { ...options, body });
  }

  put<T>(path: string, body: unknown, options?: CallOptions): Promise<T> {
    return this.call<T>('PUT', path, { ...options, body });
  }

  delete<T>(path: string): Promise<T> {
    return this.call<T>('DELETE', path);
  }

  /** Fetches all pages, up to `limit` items. */
  async list<T>(path: string, query: Query = {}, limit = Number.POSITIVE_INFINITY): Promise<T[]> {
    const items: T[] = [];
    let pageToken: string | undefined;
    do {
      const pageSize = limit < Number(PAGE_SIZE) ? String(limit) : PAGE_SIZE;
      const page = await this.get<{ items: T[]; nextPageToken?: string }>(path, {
        query: { ...query, pageSize, pageToken },
      });
      items.push(...page.items);
      pageToken = page.nextPageToken;
    } while (pageToken !== undefined && pageToken !== '' && items.length < limit);
    return items.slice(0, limit);
  }

  /** Streams a response. Throws UnreachableError if it is interrupted. */
  async *stream(path: string, signal?: AbortSignal): AsyncGenerator<string> {
    const url = new URL(`${this.target.endpoint}/api/v1/${path}`);
    const decoder = new TextDecoder();
    for await (const piece of this.pieces(url, { authorization: `Bearer ${this.target.token}` }, signal)) {
      yield decoder.decode(piece, { stream: true });
    }
  }

  /** Downloads a server link through the CLI's own endpoint, which may differ from the link's host. */
  follow(link: string): AsyncGenerator<Uint8Array> {
    return this.pieces(new URL(`${this.target.endpoint}${new URL(link).pathname}`), {});
  }

  private async *pieces(
    url: URL,
    headers: Readonly<Record<string, string>>,
    signal?: AbortSignal,
  ): AsyncGenerator<Uint8Array> {
    try {
      const response = await sendRequest(url, { headers, signal });
      if (!isOk(response)) {
        throw refusal(response, await textOf(response));
      }
      yield* response as AsyncIterable<Uint8Array>;
    } catch (error) {
      throw error instanceof CliError ? error : new UnreachableError(this.target.endpoint, error);
    }
  }

  private async call<T>(method: string, path: string, options: CallOptions = {}): Promise<T> {
    const url = new URL(`${this.target.endpoint}/api/v1/${path}`);
    for (const [key, value] of Object.entries(options.query ?? {})) {
      if (value !== undefined) {
        url.searchParams.set(key, value);
      }
    }
    const { response, text } = await this.send(url, method, options);
    if (!isOk(response)) {
      throw refusal(response, text);
    }
    if (text === '') {
      return undefined as T;
    }
    try {
      return JSON.parse(text) as T;
    } catch {
      throw toApiError(response.statusCode ?? 0, text, undefined);
    }
  }

  private async send(url: URL, method: string, { body, version, timeoutMs, signal: stop }: CallOptions) {
    const { randomUUID } = await import('node:crypto');
    const headers: Record<string, string> = {
      accept: 'application/json, application/problem+json',
      authorization: `Bearer ${this.target.token}`,
      ...(body === undefined ? {} : { 'content-type': 'application/json' }),
      ...(version === undefined ? {} : { 'if-match': `"${version}"` }),
      ...(method === 'POST' ? { 'idempotency-key': randomUUID() } : {}),
    };
    const limitMs =
      timeoutMs ?? (url.pathname.includes('/templates:') ? TEMPLATE_TIMEOUT_MS : REQUEST_TIMEOUT_MS);
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(), limitMs);
    const signal = stop === undefined ? late.signal : AbortSignal.any([stop, late.signal]);
    try {
      const text = body === undefined ? undefined : JSON.stringify(body);
      const response = await sendRequest(url, { method, headers, signal, body: text });
      return { response, text: await textOf(response) };
    } catch (error) {
      throw new UnreachableError(this.target.endpoint, error, late.signal.aborted ? limitMs : undefined);
    } finally {
      clearTimeout(timer);
    }
  }
}
