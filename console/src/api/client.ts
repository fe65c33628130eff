/** The API client, typed from OpenAPI. Error responses throw `ApiProblem`. */
import createClient, { type Middleware } from 'openapi-fetch';
import { version } from '../../../package.json';
import type { components, paths } from '../generated/api';
import { SUPPORT_HEADER, supportSession } from './support-context';
import { problemOf, unreachable } from './problem';
import { changesNothing, isFromOlderServer, olderServer } from './server-version';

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

const conventions: Middleware = {
  onRequest({ request }) {
    if (supportSession !== undefined && !request.headers.has(SUPPORT_HEADER)) {
      request.headers.set(SUPPORT_HEADER, supportSession);
    }
    if (request.method !== 'GET') {
      request.headers.set('X-Quorate-CSRF', csrfToken);
      request.headers.set('X-Quorate-Writer', 'console');
    }
  },
  async onResponse({ request, response, schemaPath }) {
    // A write has taken effect, and the sign-in page cannot retry its list of issuers, which every release has.
    const canDiscard = changesNothing(request) && schemaPath !== '/api/v1/auth/issuers';
    if (canDiscard && isFromOlderServer(response, version)) {
      throw olderServer();
    }
    if (response.ok) {
      return;
    }
    if (response.status === 401 && !schemaPath.endsWith('/session')) {
      notifySignedOut();
    }
    throw await problemOf(response);
  },
  onError({ error }) {
    return error instanceof TypeError ? unreachable() : undefined;
  },
};

export const api = createClient<paths>();
api.use(conventions);

/** Returns the response body. The middleware has already thrown on errors. */
export async function unwrap<T>(call: Promise<{ data?: T }>): Promise<T> {
  return (await call).data as T;
}
