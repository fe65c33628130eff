import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { connect, createServer } from 'node:tls';
import { CertificateAuthority } from './certificate-authority';
import { createLocalCa } from './local-ca';

const now = new Date();

/** What OpenSSL says about a server certificate for `names` from the CA for `address`. */
async function verdictOn(address: string, names: object): Promise<string> {
  const root = await createLocalCa(address, now);
  const ca = await CertificateAuthority.load(root);
  const { crt: cert, key } = await ca.issue({
    ...names,
    organizations: ['leaf'],
    usage: 'server',
    now,
    ttlMs: 60_000,
  });
  const server = createServer({ cert, key }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const socket = connect({ host: '127.0.0.1', port, ca: root.crt, checkServerIdentity: () => undefined });
  return once(socket, 'secureConnect')
    .then(
      () => 'trusted',
      (error: unknown) => (error as Error).message,
    )
    .finally(() => {
      socket.destroy();
      server.close();
    });
}

test.each([
  ['192.0.2.1', { ipAddresses: ['192.0.2.1'] }, 'trusted'],
  ['192.0.2.1', { ipAddresses: ['192.0.2.2'] }, 'permitted subtree violation'],
  ['192.0.2.1', { ipAddresses: ['2001:db8::1'] }, 'permitted subtree violation'],
  ['192.0.2.1', { dnsNames: ['registry.example.com'] }, 'permitted subtree violation'],
  ['quorate.lan', { dnsNames: ['quorate.lan'] }, 'trusted'],
  ['quorate.lan', { dnsNames: ['registry.example.com'] }, 'permitted subtree violation'],
  ['quorate.lan', { ipAddresses: ['192.0.2.1'] }, 'excluded subtree violation'],
  [`${'a'.repeat(50)}.${'b'.repeat(49)}`, { dnsNames: [`${'a'.repeat(50)}.${'b'.repeat(49)}`] }, 'trusted'],
])('the CA for %s with a certificate for %j: %s', async (address, names, verdict) => {
  expect(await verdictOn(address, names)).toBe(verdict);
});

test.each(['https://quorate.lan', 'a'.repeat(101), ''])('the address %j is refused', (address) => {
  expect(() => createLocalCa(address, now)).toThrow('must be an IPv4 address');
});
