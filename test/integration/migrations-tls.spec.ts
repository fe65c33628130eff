/** Migrations against a PostgreSQL that requires TLS and a client certificate. */
import { execFile, fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { Client } from 'pg';
import { CertificateAuthority } from '../../src/infrastructure/pki/certificate-authority';
import { createTestDatabase } from '../support/database';

const dir = mkdtempSync(path.join(tmpdir(), 'quorate-tls-'));
const file = (name: string): string => path.join(dir, 'data', name);
let server: ChildProcess;
let url: string;

const db = (command: string, DATABASE_URL: string): Promise<{ stdout: string }> =>
  promisify(execFile)(process.execPath, [path.resolve(__dirname, '../../tools/db.mjs'), command], {
    env: { ...process.env, DATABASE_URL },
  });

beforeAll(async () => {
  server = fork(path.resolve(__dirname, '../support/own-postgres.mjs'), [dir]);
  const [plainUrl] = (await once(server, 'message')) as [string];
  const now = new Date();
  const ca = await CertificateAuthority.create({ kind: 'p256', organization: 'test', now });
  const leaf = await (
    await CertificateAuthority.load(ca)
  ).issue({
    commonName: 'postgres',
    dnsNames: ['localhost'],
    ipAddresses: ['127.0.0.1'],
    usage: 'both',
    now,
    ttlMs: 3_600_000,
  });
  const { uid, gid } = statSync(file('.'));
  for (const [name, text] of Object.entries({
    'ca.crt': ca.crt,
    'server.crt': leaf.crt,
    'server.key': leaf.key,
    'postgresql.auto.conf': "ssl = on\nssl_ca_file = 'ca.crt'\n",
    'pg_hba.conf': 'hostssl all all 127.0.0.1/32 scram-sha-256 clientcert=verify-full\n',
  })) {
    writeFileSync(file(name), text, { mode: 0o600 });
    chownSync(file(name), uid, gid);
  }
  const client = new Client(plainUrl);
  await client.connect();
  await client.query('SELECT pg_reload_conf()');
  await client.end();
  url = `${plainUrl}?sslmode=verify-full&sslcert=${file('server.crt')}&sslkey=${file('server.key')}`;
}, 60_000);
afterAll(async () => {
  server.disconnect();
  await once(server, 'exit');
  rmSync(dir, { recursive: true });
});

test('migrations and their shadow database use sslmode, sslrootcert, sslcert and sslkey', async () => {
  const trusted = `${url}&sslrootcert=${file('ca.crt')}`;
  await db('drift-migrations', trusted);
  expect((await db('deploy', trusted)).stdout).toContain('_init');
}, 120_000);

test('an untrusted server certificate is rejected', async () => {
  await expect(db('deploy', url)).rejects.toThrow(/certificate/);
});

test('there is no fallback to plaintext', async () => {
  const plain = await createTestDatabase();
  await expect(
    db('deploy', `${plain.adminUrl}?sslmode=verify-full`).finally(() => plain.drop()),
  ).rejects.toThrow(/SSL|TLS/);
});
