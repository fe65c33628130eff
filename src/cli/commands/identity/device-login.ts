/** Device login (RFC 8628): polls while the user confirms a code in a browser elsewhere. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ApiClient } from '../../api/api-client';
import type { Server } from '../../api/send-request';
import { CliError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import type { Terminal } from '../../terminal/terminal';
import type { BrowserLogin } from './browser-login';

export async function logInByDevice(
  terminal: Terminal,
  server: Server,
  { issuer, tenant, cluster }: BrowserLogin,
): Promise<string> {
  const api = ApiClient.at(terminal, server);
  const begun = await api.post('/auth/device', { body: { issuer, tenant, cluster } });
  terminal.err(`Open this address in any browser, and enter ${begun.userCode}:\n\n  ${begun.url}\n\n`);
  const end = performance.now() + begun.expiresInSeconds * 1000;
  let wait = begun.intervalSeconds;
  while (performance.now() < end) {
    await sleep(wait * 1000);
    const { login, slowDown } = await api.post('/auth/device-token', { body: { code: begun.code } });
    if (login !== null) {
      return login.token;
    }
    wait += slowDown ? 5 : 0;
  }
  throw new CliError('the login was not confirmed in time', { exitCode: EXIT.denied });
}
