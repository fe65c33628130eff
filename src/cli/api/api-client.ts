import type { IncomingMessage } from 'node:http';
import { explainIgnoredProxy, ProxyError } from '../../platform/network/proxy/http-proxy';
import { CliError } from '../cli-error';
import type { Target } from './target';
import { EXIT } from '../exit-codes';
import { ApiError, toApiError } from './read-problem';
import { retryWhileBusy, type Clock, type RetryTerms } from './retry-busy';
import type {
  CallOptions,
  DryRunResult,
  DryRunRoute,
  Input,
  Item,
  ListRoute,
  Optional,
  Result,
  Route,
} from './routes';
import { isOk, sendRequest, textOf, type Server } from './send-request';

const REQUEST_TIMEOUT_MS = 30_000;
/** The largest templates take a while to upload and check. */
const TEMPLATE_TIMEOUT_MS = 120_000;
const PAGE_SIZE = 500;

type Headers = Readonly<Record<string, string>>;

export interface ListLimit {
  readonly limit?: number;
  /** Is called if the list has more items than `limit`. */
  readonly onCut?: () => void;
}

/** The input of any route. Other keys are path parameters. */
interface AnyInput extends CallOptions, ListLimit {
  readonly query?: Readonly<Record<string, string | number | boolean | undefined>>;
  readonly body?: unknown;
}

const TRUST_THE_CA =
  'if it has a private CA, add --ca-fingerprint to quorate login, or set NODE_EXTRA_CA_CERTS';
const isUntrusted = (error: unknown): boolean =>
  /^(UNABLE_TO_(GET_ISSUER|VERIFY)|SELF_SIGNED)/.test(String((error as { code?: unknown }).code));

function adviceFor(error: unknown): string {
  if (error instanceof ProxyError) {
    return "check HTTPS_PROXY, or add the server's host to NO_PROXY";
  }
  return isUntrusted(error) ? TRUST_THE_CA : 'check the endpoint and that the server is running';
}

/** The server did not respond. Waiting commands may retry. */
export class UnreachableError extends CliError {
  /** @param waitedMs is set if the request timed out. */
  constructor(endpoint: string, error: unknown, waitedMs?: number) {
    const hint = URL.canParse(endpoint) ? explainIgnoredProxy(process.env, new URL(endpoint)) : undefined;
    const hints = hint === undefined ? [] : [hint];
    const [message, details] =
      waitedMs === undefined
        ? [
            'cannot be reached',
            {
              why: [reasonOf(error), ...hints],
              next: adviceFor(error),
            },
          ]
        : [
            `did not respond within ${waitedMs / 1000} s`,
            { why: hints, next: 'a change may still take effect; check its result before you try again' },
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

/** The server ignores the idempotency key of a request without a token. */
function kindOf(method: string, token: string): RetryTerms['kind'] {
  if (method === 'GET') {
    return 'read';
  }
  return method === 'POST' && token !== '' ? 'keyed-write' : 'write';
}

async function headersOf(
  method: string,
  token: string,
  { body, ifMatch, writer }: AnyInput,
): Promise<Headers> {
  const { randomUUID } = await import('node:crypto');
  return {
    accept: 'application/json, application/problem+json',
    authorization: `Bearer ${token}`,
    ...(body === undefined ? {} : { 'content-type': 'application/json' }),
    ...(ifMatch === undefined ? {} : { 'if-match': `"${ifMatch}"` }),
    ...(method === 'DELETE' ? { prefer: 'return=representation' } : {}),
    ...(method === 'POST'
      ? { 'idempotency-key': randomUUID(), 'x-quorate-writer': writer ?? 'command' }
      : {}),
  };
}

function readResult(response: IncomingMessage, text: string): unknown {
  if (!isOk(response)) {
    throw toApiError(response, text);
  }
  try {
    return text === '' ? undefined : JSON.parse(text);
  } catch {
    throw toApiError(response, text);
  }
}

function urlOf({ endpoint, tenant }: Target, route: string, input: AnyInput): URL {
  const prefix = route.startsWith('/') ? '' : `/tenants/${encodeURIComponent(tenant)}/`;
  const path = route.replace(/\{(\w+)\}/g, (_, name: string) =>
    encodeURIComponent(Reflect.get(input, name) as string),
  );
  const url = new URL(`${endpoint}/api/v1${prefix}${path}`);
  for (const [key, value] of Object.entries(input.query ?? {})) {
    if (value !== undefined) {
      url.searchParams.set(key, String(value));
    }
  }
  return url;
}

export class ApiClient {
  private resolved: Promise<Target> | undefined;
  private ownTenant: string | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly resolve: () => Promise<Target>,
    private readonly isPatient = false,
  ) {}

  /** A client for a server that has no saved context yet. */
  static at(clock: Clock, server: Server, token = ''): ApiClient {
    return new ApiClient(clock, async () => ({ ...server, token, tenant: '', source: 'login' }));
  }

  /** A client with the same server and token, whose routes are those of another tenant. */
  forTenant(tenant: string): ApiClient {
    return new ApiClient(this.clock, async () => ({ ...(await this.configured()), tenant }));
  }

  /** A client for many requests in a row, which waits when it reaches the rate limit. */
  withPatience(): ApiClient {
    return new ApiClient(this.clock, () => this.configured(), true);
  }

  /** Resolved on first use, so that invalid usage is reported before a missing login. */
  private async configured(): Promise<Target> {
    const target = await (this.resolved ??= this.resolve());
    return (target.renewAt ?? Infinity) > this.clock.now() ? target : (this.resolved = this.resolve());
  }

  /** The server, token and tenant. The tenant defaults to the token's own. */
  async target(timeoutMs?: number): Promise<Target> {
    const target = await this.configured();
    return target.tenant === ''
      ? {
          ...target,
          tenant: (this.ownTenant ??= (
            await this.get('/whoami', { ...(timeoutMs !== undefined && { timeoutMs }) })
          ).tenant),
        }
      : target;
  }

  private async urlOf(route: string, input: AnyInput): Promise<URL> {
    return urlOf(
      await (route.startsWith('/') ? this.configured() : this.target(input.timeoutMs)),
      route,
      input,
    );
  }

  get<R extends Route<'get'>>(
    route: R,
    ...[input]: Optional<Input<'get', NoInfer<R>>>
  ): Promise<Result<'get', R>> {
    return this.call('GET', route, input);
  }

  post<R extends Route<'post'>>(
    route: R,
    ...[input]: Optional<Input<'post', NoInfer<R>>>
  ): Promise<Result<'post', R>> {
    return this.call('POST', route, { body: {}, ...input });
  }

  dryRun<R extends DryRunRoute>(route: R, input: Input<'post', NoInfer<R>>): Promise<DryRunResult<R>> {
    return this.call('POST', route, {
      body: {},
      ...(input as AnyInput),
      query: { ...input.query, dryRun: true },
    });
  }

  put<R extends Route<'put'>>(route: R, input: Input<'put', NoInfer<R>>): Promise<Result<'put', R>> {
    return this.call('PUT', route, input);
  }

  patch<R extends Route<'patch'>>(route: R, input: Input<'patch', NoInfer<R>>): Promise<Result<'patch', R>> {
    return this.call('PATCH', route, input);
  }

  delete<R extends Route<'delete'>>(
    route: R,
    ...[input]: Optional<Input<'delete', NoInfer<R>>>
  ): Promise<Result<'delete', R>> {
    return this.call('DELETE', route, input);
  }

  /** Fetches all pages, up to `limit` items. */
  async list<R extends ListRoute>(
    route: R,
    ...[input]: Optional<Input<'get', NoInfer<R>> & ListLimit>
  ): Promise<Item<R>[]> {
    const { limit = Number.POSITIVE_INFINITY, onCut, query }: AnyInput = input ?? {};
    const items: Item<R>[] = [];
    let pageToken: string | undefined;
    let hasMore: boolean;
    do {
      const paged = { ...input, query: { ...query, pageSize: Math.min(limit, PAGE_SIZE), pageToken } };
      const page = await this.call<{ items: Item<R>[]; nextPageToken?: string }>('GET', route, paged);
      items.push(...page.items);
      pageToken = page.nextPageToken;
      hasMore = pageToken !== undefined && pageToken !== '';
    } while (hasMore && items.length < limit);
    if (hasMore || items.length > limit) {
      onCut?.();
    }
    return items.slice(0, limit);
  }

  /** Streams a response. Throws UnreachableError if it is interrupted. */
  async *stream<R extends Route<'get'>>(route: R, input: Input<'get', NoInfer<R>>): AsyncGenerator<string> {
    const headers = { authorization: `Bearer ${(await this.configured()).token}` };
    const decoder = new TextDecoder();
    for await (const piece of this.pieces(await this.urlOf(route, input), headers, input.signal)) {
      yield decoder.decode(piece, { stream: true });
    }
  }

  /** Downloads a server link through the CLI's own endpoint, which may differ from the link's host. */
  async *follow(link: string): AsyncGenerator<Uint8Array> {
    yield* this.pieces(new URL(`${(await this.configured()).endpoint}${new URL(link).pathname}`), {});
  }

  private async *pieces(url: URL, headers: Headers, signal?: AbortSignal): AsyncGenerator<Uint8Array> {
    try {
      const { ca, remedy } = await this.configured();
      yield* await retryWhileBusy(this.clock, { kind: 'read', signal }, async () => {
        const response = await sendRequest(url, { headers, signal, tls: { ca } });
        if (!isOk(response)) {
          throw toApiError(response, await textOf(response)).forToken(remedy);
        }
        return response as AsyncIterable<Uint8Array>;
      });
    } catch (error) {
      throw error instanceof CliError
        ? error
        : new UnreachableError((await this.configured()).endpoint, error);
    }
  }

  private async call<T>(method: string, route: string, input: AnyInput = {}): Promise<T> {
    const url = await this.urlOf(route, input);
    const { token, remedy } = await this.configured();
    const headers = await headersOf(method, token, input);
    const terms = {
      kind: input.isRepeatable ? 'keyed-write' : kindOf(method, token),
      forMs: input.retryForMs ?? input.timeoutMs,
      signal: input.signal,
      isPatient: this.isPatient,
    };
    try {
      return await retryWhileBusy(this.clock, terms, async () => {
        const { response, text } = await this.send(url, method, headers, input);
        return readResult(response, text) as T;
      });
    } catch (error) {
      throw error instanceof ApiError ? error.about(input.cluster).forToken(remedy) : error;
    }
  }

  private async send(
    url: URL,
    method: string,
    headers: Headers,
    { body, timeoutMs, signal: stop }: AnyInput,
  ) {
    const { endpoint, ca } = await this.configured();
    const limitMs =
      timeoutMs ?? (url.pathname.includes('/templates:') ? TEMPLATE_TIMEOUT_MS : REQUEST_TIMEOUT_MS);
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(), limitMs);
    const signal = stop === undefined ? late.signal : AbortSignal.any([stop, late.signal]);
    try {
      const text = body === undefined ? undefined : JSON.stringify(body);
      const response = await sendRequest(url, { method, headers, signal, body: text, tls: { ca } });
      return { response, text: await textOf(response) };
    } catch (error) {
      throw new UnreachableError(endpoint, error, late.signal.aborted ? limitMs : undefined);
    } finally {
      clearTimeout(timer);
    }
  }
}
