/**
 * The API's routes, derived from the generated types. A route with a leading slash is relative to `/api/v1`, and any
 * other to the session's tenant: `/stuck` and `clusters/{cluster}`.
 */
import type { components, paths } from '../../generated/api';

type Shortened<Path> = Path extends `/api/v1/tenants/{tenant}/${infer Rest}`
  ? Rest
  : Path extends `/api/v1${infer Rest}`
    ? Rest
    : never;
type Routes = { [Path in keyof paths as Shortened<Path>]: paths[Path] };

export type Method = 'get' | 'post' | 'put' | 'patch' | 'delete';
/** The routes that have this method, and whose operation matches `Filter`. */
export type Route<M extends Method, Filter = unknown> = {
  [R in keyof Routes]: Routes[R][M] extends { responses: unknown } & Filter ? R : never;
}[keyof Routes];

type Json<Content> = { content: { 'application/json': Content } };
export type ListRoute = Route<'get', { responses: { 200: Json<{ items: unknown[] }> } }>;
export type DryRunRoute = {
  [R in Route<'post'>]: 'dryRun' extends keyof QueryOf<Routes[R]['post']> ? R : never;
}[Route<'post'>];

/** What users type is not narrowed to an enum: the server checks it, and may be newer than the CLI. */
type Typed<T> = T extends string
  ? string
  : T extends number
    ? number
    : T extends object
      ? { readonly [K in keyof T]: Typed<T[K]> }
      : T;
type Names<R> = R extends `${string}{${infer Name}}${infer Rest}` ? Name | Names<Rest> : never;
type QueryOf<Operation> = Operation extends { parameters: { query?: infer Query } }
  ? [Query] extends [undefined]
    ? object
    : NonNullable<Query>
  : never;
type BodyOf<Operation> = Operation extends { requestBody: Json<infer Body> }
  ? { readonly body: Typed<Body> }
  : { readonly body?: Operation extends { requestBody?: Json<infer Body> } ? Typed<Body> : never };

export interface CallOptions {
  /** The object version that was read. The call fails if it has changed since. */
  readonly ifMatch?: number;
  /** The cluster that the call concerns, which errors then name. */
  readonly cluster?: string;
  /** The request sends a template from a file. Any other request that changes a template counts as a command. */
  readonly writer?: 'file';
  /** The body has a key, with which the server gives a repeated request the first one's result. */
  readonly isRepeatable?: true;
  readonly timeoutMs?: number;
  /** How long to retry the answers of a busy proxy. It defaults to `timeoutMs`, if that is set. */
  readonly retryForMs?: number | undefined;
  readonly signal?: AbortSignal;
}

/** A call's path parameters by name, its query and its body. */
export type Input<M extends Method, R extends keyof Routes> = Readonly<Record<Names<R>, string>> & {
  readonly query?: { readonly [K in keyof QueryOf<Routes[R][M]>]?: string | number | boolean | undefined };
} & BodyOf<Routes[R][M]> &
  CallOptions;
/** The input may be left out if it requires nothing. */
export type Optional<T> = Partial<T> extends T ? [input?: T] : [input: T];

type ContentOf<Response> = Response extends Json<infer Content> ? Content : undefined;
type Answer<Operation, Status> = Operation extends { responses: infer Responses }
  ? ContentOf<Responses[Status & keyof Responses]>
  : never;
type Success<M extends Method, R extends keyof Routes> = Answer<Routes[R][M], 200 | 201 | 202 | 204 | '2XX'>;
type Previews = components['schemas']['Foreseen' | 'SyncPreview'];

export type Result<M extends Method, R extends keyof Routes> = R extends DryRunRoute
  ? Exclude<Success<M, R>, Previews>
  : Success<M, R>;
export type DryRunResult<R extends DryRunRoute> = Extract<Success<'post', R>, Previews>;
export type Item<R extends ListRoute> = Success<'get', R> extends { items: (infer One)[] } ? One : never;
