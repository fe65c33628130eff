import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { CertificateAuthority } from '../../src/infrastructure/pki/certificate-authority';
import { temporaryDirectory } from '../support/simulated-cloud';

const { dir, remove } = temporaryDirectory();
afterAll(() => remove());

test.each(['ed25519', 'p256'] as const)('openssl strictly verifies a leaf of a %s CA', async (kind) => {
  const now = new Date();
  const pair = await CertificateAuthority.create({ kind, now, organization: 'talos' });
  const ca = await CertificateAuthority.load(pair);
  const names = { commonName: 'node', dnsNames: ['localhost'], ipAddresses: ['127.0.0.1', '::1'] };
  const leaf = await ca.issue({ ...names, usage: 'server', now, ttlMs: 3_600_000 });
  const file = path.join(dir, 'ca.pem');
  writeFileSync(file, pair.crt);
  const args = ['verify', '-x509_strict', '-purpose', 'sslserver', '-CAfile', file];
  expect(execFileSync('openssl', args, { input: leaf.crt, encoding: 'utf8' })).toContain('OK');
});
