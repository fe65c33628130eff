/** The current session. The cookie is HttpOnly, so the details come from the server. */
import { queryOptions } from '@tanstack/react-query';
import { readCsrfToken, setCsrfToken, type Schemas } from './client';
import { finishLogin, type FinishedLogin } from './login';
import { supportHeaders } from './support-context';
import { problemOf, unreachable } from './problem';

export interface Session {
  readonly principal: Schemas['Caller'];
  readonly csrfToken: string;
  readonly expiresAt: string;
}

type Proof = FinishedLogin | { readonly code: string } | { readonly token: string };

async function send(method: 'GET' | 'POST' | 'DELETE', proof?: Proof): Promise<Session | null> {
  const response = await fetch('/api/v1/session', {
    method,
    headers: { 'content-type': 'application/json', 'X-Quorate-CSRF': readCsrfToken(), ...supportHeaders },
    ...(proof && { body: JSON.stringify(proof) }),
  }).catch(() => {
    throw unreachable();
  });
  if (!response.ok) {
    throw await problemOf(response);
  }
  if (response.status === 204) {
    return null;
  }
  const session = (await response.json()) as Session;
  setCsrfToken(session.csrfToken);
  if (method === 'POST') {
    tabs.postMessage(undefined);
  }
  return session;
}

/** Tabs share the cookie, so signing in changes the user in all of them. */
const tabs = new BroadcastChannel('signed-in');
export function onSignedInElsewhere(listener: (session: Session) => void): () => void {
  const look = (): void =>
    void send('GET').then(
      (session) => session && listener(session),
      () => undefined,
    );
  tabs.addEventListener('message', look);
  return () => tabs.removeEventListener('message', look);
}

export const sessionQuery = queryOptions({
  queryKey: ['session'],
  /** The session is null when signed out. */
  queryFn: () => {
    const proof = takeSignInCode() ?? finishLogin();
    return proof === undefined ? send('GET') : send('POST', proof);
  },
  staleTime: Infinity,
  retry: false,
  // Sign-in links are single-use, so a retry would fail.
  retryOnMount: false,
});

/** Reads `#sign-in=<code>` and removes it from the URL before any request is sent. */
function takeSignInCode(): Proof | undefined {
  const code = /^#sign-in=(.+)$/.exec(location.hash)?.[1];
  if (code === undefined) {
    return undefined;
  }
  // Without its state in the first entry, the router cannot ask before Back discards input.
  history.replaceState(history.state, '', location.pathname + location.search);
  return { code };
}

/** Sessions expire after an idle hour, and hidden tabs have no watch to keep them alive. */
const KEEPALIVE_MS = 20 * 60_000;
export function staySignedIn(): () => void {
  const timer = setInterval(() => void send('GET').catch(() => undefined), KEEPALIVE_MS);
  return () => clearInterval(timer);
}

export const signIn = (token: string): Promise<Session | null> => send('POST', { token });
export const signOut = (): Promise<Session | null> => send('DELETE');
