/** The API client, typed from OpenAPI. Error responses throw `ApiProblem`. */
import createClient, { type Middleware } from 'openapi-fetch';
import type { components, paths } from '../generated/api';
import { SUPPORT_HEADER, supportSession } from './support-context';
import { noteServerVersion, problemOf, unreachable } from './problem';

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
  async onResponse({ response, schemaPath }) {
    noteServerVersion(response);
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
