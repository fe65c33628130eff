/** OIDC sign-in: authorization code flow with PKCE. */
import { ApiProblem } from './problem';

const KEY = 'quorate.login';

interface PendingLogin {
  readonly state: string;
  readonly verifier: string;
  /** The page to return to after sign-in. */
  readonly path: string;
  readonly invitation?: string | undefined;
}

const base64url = (bytes: Uint8Array): string =>
  btoa(String.fromCharCode(...bytes))
    .replaceAll('+', '-')
    .replaceAll('/', '_')
    .replaceAll('=', '');
const random = (): string => base64url(crypto.getRandomValues(new Uint8Array(32)));

/** The secret of an invitation waits in this tab's storage during the login, so that it is in no URL. */
export async function beginLogin(issuer: string, invitation?: string): Promise<void> {
  const begun: PendingLogin = {
    state: random(),
    verifier: random(),
    path: location.pathname + location.search,
    invitation,
  };
  sessionStorage.setItem(KEY, JSON.stringify(begun));
  const hash = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(begun.verifier));
  const query = new URLSearchParams({
    issuer,
    redirect: `${location.origin}/`,
    state: begun.state,
    challenge: base64url(new Uint8Array(hash)),
    ...(invitation !== undefined && { purpose: 'invitation' }),
  });
  location.assign(`/api/v1/auth/login?${query}`);
}

export interface FinishedLogin {
  readonly code: string;
  readonly verifier: string;
}

function returningLogin(): PendingLogin | undefined {
  const begun = JSON.parse(sessionStorage.getItem(KEY) ?? 'null') as PendingLogin | null;
  return new URLSearchParams(location.search).get('state') === begun?.state ? begun : undefined;
}

/** Returns the secret of the invitation that this page load is for, and removes it from the URL. */
export function takeInvitation(): string | undefined {
  const code = /^#invitation=(.+)$/.exec(location.hash)?.[1];
  if (code === undefined) {
    return returningLogin()?.invitation;
  }
  history.replaceState(history.state, '', location.pathname + location.search);
  return code;
}

/** Returns the code and verifier if this page load is the OIDC redirect. */
export function finishLogin(): FinishedLogin | undefined {
  const back = new URLSearchParams(location.search);
  const begun = returningLogin();
  if (begun === undefined) {
    return undefined;
  }
  sessionStorage.removeItem(KEY);
  history.replaceState(history.state, '', begun.path);
  const code = back.get('code');
  if (code === null) {
    throw new ApiProblem({
      title: 'Sign-in failed',
      detail: back.get('error_description') ?? back.get('error') ?? 'the identity provider gave no reason',
      code: 'LOGIN_REFUSED',
      help: ['LOGIN_NOT_ALLOWED', 'GRANT_CLUSTER_DELETED'].includes(back.get('error') ?? '')
        ? 'Ask a tenant admin for a role.'
        : "Try again, or ask Quorate's operator to look for this login in the server's log.",
    });
  }
  return { code, verifier: begun.verifier };
}
