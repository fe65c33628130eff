/** Browser login: a loopback port receives the authorization code (RFC 8252), and a secret ties it to this process. */
import { ApiClient } from '../../api/api-client';
import type { Server } from '../../api/send-request';
import { CliError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import type { Terminal } from '../../terminal/terminal';

export interface BrowserLogin {
  readonly issuer?: string | undefined;
  readonly tenant?: string | undefined;
  readonly cluster?: string | undefined;
}

const TIMEOUT_MS = 10 * 60_000;
const NEEDS_A_ROLE = ['LOGIN_NOT_ALLOWED', 'LOGIN_TENANT_NEEDED', 'GRANT_CLUSTER_DELETED'];

export async function logInByBrowser(
  terminal: Terminal,
  server: Server,
  { issuer, tenant, cluster }: BrowserLogin,
): Promise<string> {
  const { createHash, randomBytes } = await import('node:crypto');
  const verifier = randomBytes(32).toString('base64url');
  const state = randomBytes(16).toString('base64url');
  const answer = await openPort();
  try {
    const asked = new URL(`${server.endpoint}/api/v1/auth/login`);
    const challenge = createHash('sha256').update(verifier).digest('base64url');
    const query = { redirect: answer.address, state, challenge, issuer, tenant, cluster };
    for (const [name, value] of Object.entries(query)) {
      if (value !== undefined) {
        asked.searchParams.set(name, value);
      }
    }
    terminal.err(`Open this address in a browser on this machine:\n\n  ${asked.href}\n\n`);
    const back = await answer.received(state);
    const code = back.get('code');
    if (code === null) {
      throw new CliError('the login was refused', {
        exitCode: EXIT.denied,
        why: [back.get('error_description') ?? '', back.get('error') ?? ''].filter((text) => text !== ''),
        next: NEEDS_A_ROLE.includes(back.get('error') ?? '')
          ? 'check --issuer and --tenant, or ask an admin to grant you a role with quorate member add'
          : "try again, or ask Quorate's operator to look for this login in the server's log",
      });
    }
    const api = ApiClient.at(terminal, server);
    return (await api.post('/auth/token', { body: { code, verifier } })).token;
  } finally {
    answer.close();
  }
}

interface Port {
  readonly address: string;
  /** Resolves with the parameters of the browser's login redirect. Redirects with another `state` are rejected. */
  received(state: string): Promise<URLSearchParams>;
  close(): void;
}

async function openPort(): Promise<Port> {
  const { createServer } = await import('node:http');
  const server = createServer();
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  const { port } = server.address() as { port: number };
  return {
    address: `http://127.0.0.1:${port}/`,
    received: (state) =>
      new Promise((resolve, reject) => {
        const late = new CliError('login timed out after 10 minutes', { exitCode: EXIT.denied });
        const timer = setTimeout(() => reject(late), TIMEOUT_MS);
        server.on('request', (request, response) => {
          const query = new URL(request.url ?? '/', 'http://127.0.0.1').searchParams;
          const isOurs = query.get('state') === state;
          const text = query.has('code') ? 'You are logged in' : 'The login was refused';
          response
            .writeHead(isOurs ? 200 : 404, { 'content-type': 'text/plain', connection: 'close' })
            .end(isOurs ? `${text}. You can close this page and return to the terminal.\n` : 'Not found.\n');
          if (isOurs) {
            clearTimeout(timer);
            resolve(query);
          }
        });
      }),
    close: () => server.close(),
  };
}
