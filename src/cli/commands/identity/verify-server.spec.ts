import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CertificateAuthority } from '../../../infrastructure/pki/certificate-authority';
import { createLocalCa } from '../../../infrastructure/pki/local-ca';
import type { Terminal } from '../../terminal/terminal';
import { openSession } from '../session';
import { login } from './context-actions';

let server: Server;
let terminal: Terminal;
let tokens: string[];

/** A server that offers a root, and whose own certificate is from that root or from another. */
async function serve(isGenuine: boolean): Promise<{ url: string; fingerprint: string }> {
  const now = new Date();
  const offered = await createLocalCa('127.0.0.1', now);
  const ca = await CertificateAuthority.load(isGenuine ? offered : await createLocalCa('127.0.0.1', now));
  const leaf = await ca.issue({
    organizations: ['leaf'],
    ipAddresses: ['127.0.0.1'],
    usage: 'server',
    now,
    ttlMs: 60_000,
  });
  server = createServer({ cert: leaf.crt, key: leaf.key }, ({ url, headers }, response) => {
    tokens.push(...(headers.authorization === undefined ? [] : [headers.authorization]));
    response.end(url?.endsWith('/root-ca') === true ? offered.crt : '{"items":[{"name":"acme"}]}');
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, fingerprint: new X509Certificate(offered.crt).fingerprint256 };
}

beforeEach(() => {
  tokens = [];
  const env = { XDG_CONFIG_HOME: mkdtempSync(join(tmpdir(), 'verify-')) };
  terminal = {
    env,
    readStdin: async () => 'qt_secret',
    err: () => undefined,
    now: Date.now,
  } as unknown as Terminal;
});

afterEach(() => {
  server.close();
  rmSync(terminal.env['XDG_CONFIG_HOME'] ?? '', { recursive: true });
});

const logIn = (url: string, caFingerprint?: string): Promise<void> =>
  login(openSession(terminal, {}), url, {
    tokenStdin: true,
    ...(caFingerprint !== undefined && { caFingerprint }),
  });

test('the right fingerprint logs in, and later commands and logins trust the saved root', async () => {
  const { url, fingerprint } = await serve(true);
  await logIn(url, fingerprint);
  await logIn(url);
  expect(await openSession(terminal, {}).api.list('/tenants')).toEqual([{ name: 'acme' }]);
});

test.each([
  ['no fingerprint', true, () => undefined, 'cannot be reached'],
  ['another fingerprint', true, () => '0'.repeat(64), 'does not have the CA'],
  ['a shortened fingerprint', true, (right: string) => right.slice(3), 'is not a SHA-256 fingerprint'],
  ['a server that only copies the right root', false, (right: string) => right, 'cannot be reached'],
])('with %s, no token is sent', async (_, isGenuine, given, message) => {
  const { url, fingerprint } = await serve(isGenuine);
  await expect(logIn(url, given(fingerprint))).rejects.toThrow(message);
  expect(tokens).toEqual([]);
});
