/** A person with a browser, as far as a login needs one: follows redirects, keeps cookies, fills the issuer's forms. */
import { fork, type ChildProcess } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import path from 'node:path';

export interface TestIssuer {
  readonly url: string;
  stop(): void;
}

export async function startIssuer(
  redirectUri: string,
  groups: Readonly<Record<string, readonly string[]>>,
  options: { readonly devices?: boolean; readonly publicUrl?: string } = {},
): Promise<TestIssuer> {
  const file = path.join(__dirname, 'oidc-issuer.mjs');
  const child: ChildProcess = fork(file, [redirectUri, JSON.stringify(groups), JSON.stringify(options)], {
    stdio: 'ignore',
    execArgv: [],
  });
  const [{ url }] = (await once(child, 'message')) as [{ url: string }];
  return { url, stop: () => void child.kill() };
}

const MOST_STEPS = 20;

/** From the issuer's first page to the address under `until` that it sends the browser back to. */
export async function logInAs(login: string, start: string, until: string): Promise<URL> {
  const { url } = await walk({ login, password: 'any' }, start, until);
  if (!url.href.startsWith(until)) {
    throw new Error(`the issuer did not send the browser back; it ended at ${url.href}`);
  }
  return url;
}

/** Logs in at a running server, with the issuer `corp`. The result is exchanged for a token, or accepts an invitation. */
export async function getLoginCode(
  serverUrl: string,
  login: string,
  purpose: 'login' | 'invitation' = 'login',
): Promise<{ readonly code: string | null; readonly verifier: string }> {
  const verifier = randomBytes(32).toString('base64url');
  const challenge = createHash('sha256').update(verifier).digest('base64url');
  const query = new URLSearchParams({
    issuer: 'corp',
    redirect: 'http://127.0.0.1:9/',
    state: 's',
    challenge,
    purpose,
  });
  const redirectOf = async (from: string | URL): Promise<string> =>
    (await fetch(from, { redirect: 'manual' })).headers.get('location') ?? '';
  const start = await redirectOf(`${serverUrl}/api/v1/auth/login?${query.toString()}`);
  const callback = await logInAs(login, start, `${serverUrl}/api/v1/auth/callback`);
  return { code: new URL(await redirectOf(callback)).searchParams.get('code'), verifier };
}

/** Starts the issuer `corp` for a server, and returns the server's setting for it too. */
export async function startCorp(
  serverUrl: string,
  groups: Readonly<Record<string, readonly string[]>>,
): Promise<TestIssuer & { readonly env: { readonly OIDC_ISSUERS: string } }> {
  const issuer = await startIssuer(`${serverUrl}/api/v1/auth/callback`, groups);
  const corp = { name: 'corp', url: issuer.url, clientId: 'quorate', clientSecret: 'of-the-test' };
  return { ...issuer, env: { OIDC_ISSUERS: JSON.stringify([corp]) } };
}

/** Types the code that another machine shows; answers the issuer's last page. */
export async function confirmDevice(login: string, start: string, userCode: string): Promise<string> {
  return (await walk({ login, password: 'any', user_code: userCode }, start)).page;
}

async function walk(
  typed: Readonly<Record<string, string>>,
  start: string,
  until?: string,
): Promise<{ readonly url: URL; readonly page: string }> {
  const cookies = new Map<string, string>();
  let url = new URL(start);
  let form: URLSearchParams | undefined;
  for (let step = 0; step < MOST_STEPS; step += 1) {
    const response = await fetch(url, {
      method: form === undefined ? 'GET' : 'POST',
      headers: { cookie: [...cookies].map(([name, value]) => `${name}=${value}`).join('; ') },
      redirect: 'manual',
      ...(form === undefined ? {} : { body: form }),
    });
    for (const cookie of response.headers.getSetCookie()) {
      const [, name = '', value = ''] = /^([^=]+)=([^;]*)/.exec(cookie) ?? [];
      cookies.set(name, value);
    }
    const location = response.headers.get('location');
    const page = await response.text();
    const next = location ?? /action="([^"]+)"/.exec(page)?.[1];
    url = new URL(next ?? '', url);
    if (next === undefined || (until !== undefined && url.href.startsWith(until))) {
      return { url, page };
    }
    const hidden = [...page.matchAll(/name="(\w+)" value="([^"]*)"/g)].map(([, name = '', value = '']) => [
      name,
      value,
    ]);
    form = location === null ? new URLSearchParams({ ...typed, ...Object.fromEntries(hidden) }) : undefined;
  }
  throw new Error(`the issuer goes on without end; last at ${url.href}`);
}
