/** The API client, typed from OpenAPI. Error responses throw `ApiProblem`. */
import createClient, { type Middleware } from 'openapi-fetch';
import type { components, paths } from '../generated/api';
import { SUPPORT_HEADER, supportSession } from './support-context';
import { noteServerVersion, problemOf, unreachable, type ApiProblem } from './problem';
import { addIdempotencyKey, isWrite, noteDoubt } from './write-attempts';

export type Schemas = components['schemas'];

let csrfToken = '';
/** The CSRF token is sent with every write. Another site can send the cookie, but not this token. */
export const setCsrfToken = (token: string): void => void (csrfToken = token);
export const readCsrfToken = (): string => csrfToken;

const listeners = new Set<() => void>();
export function onSignedOut(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}
export const notifySignedOut = (): void => listeners.forEach((listener) => listener());

/** The last word of a route, such as `machine classes` or, for one object, `cluster`. */
const subjectOf = (schemaPath: string): string =>
  schemaPath
    .slice(schemaPath.lastIndexOf('/') + 1)
    .replaceAll(/[{}]|:.*/g, '')
    .replaceAll('-', ' ');

/** Adds what a read was for, or whether a write may have taken effect. */
function describe(problem: ApiProblem, request: Request, schemaPath: string): ApiProblem {
  if (request.method === 'GET') {
    problem.subject = subjectOf(schemaPath);
  }
  noteDoubt(problem, request);
  return problem;
}

/** The connection can also break after the headers. */
const arrivesWhole = (response: Response): Promise<boolean> =>
  response
    .clone()
    .arrayBuffer()
    .then(
      () => true,
      () => false,
    );

const conventions: Middleware = {
  async onRequest({ request }) {
    if (supportSession !== undefined && !request.headers.has(SUPPORT_HEADER)) {
      request.headers.set(SUPPORT_HEADER, supportSession);
    }
    if (request.method !== 'GET') {
      request.headers.set('X-Quorate-CSRF', csrfToken);
      request.headers.set('X-Quorate-Writer', 'console');
    }
    await addIdempotencyKey(request);
  },
  async onResponse({ request, response, schemaPath }) {
    noteServerVersion(response);
    if (isWrite(request) && !(await arrivesWhole(response))) {
      throw describe(unreachable(), request, schemaPath);
    }
    if (response.ok) {
      return;
    }
    if (response.status === 401 && !schemaPath.endsWith('/session')) {
      notifySignedOut();
    }
    throw describe(await problemOf(response), request, schemaPath);
  },
  onError({ error, request, schemaPath }) {
    return error instanceof TypeError ? describe(unreachable(), request, schemaPath) : undefined;
  },
};

/** The header with which a request adds an object, and is refused if that exists. */
export const ADD_ONLY = { 'If-Match': '"0"' } as const;

export const api = createClient<paths>();
api.use(conventions);

/** Returns the response body. The middleware has already thrown on errors. */
export async function unwrap<T>(call: Promise<{ data?: T }>): Promise<T> {
  return (await call).data as T;
}
