/** tools/init.sh, with a script in place of Docker. test/compose runs it with the real engine. */
import { spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createLocalCa } from '../../src/infrastructure/pki/local-ca';
import { loadConfig } from '../../src/platform/config/config';
import { unusableAddresses } from '../../src/platform/config/public-addresses';
import { describeOnLinux } from '../support/on-linux';

/** Its Compose reads only the plain lines that init.sh writes. test/contract/env-file.spec.ts has the real one. */
const DOCKER = `#!/bin/sh
case $1 in
volume) [ -e volume ] ;;
run) cat ca.env ;;
compose)
  [ "$7" = --images ] || exit 0
  name=$(sed -n 's/.*{\\([A-Z_]*\\)-}.*/\\1/p')
  printf '=%b\\n' "$(sed -n "s/^$name=//p" .env | tr -d '"')"
  ;;
esac
`;

let dir: string;
let ca: { crt: string; key: string };

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'init-'));
  ca = await createLocalCa('192.0.2.1', new Date());
  for (const file of ['tools/init.sh', 'tools/env-file.sh', 'tools/generate-secrets.sh', '.env.example']) {
    cpSync(join(__dirname, '../..', file), join(dir, file));
  }
  mkdirSync(join(dir, 'bin'));
  writeFileSync(join(dir, 'bin/docker'), DOCKER, { mode: 0o755 });
  writeFileSync(
    join(dir, 'ca.env'),
    `TLS_ROOT_CERT=${JSON.stringify(ca.crt)}\nTLS_ROOT_KEY=${JSON.stringify(ca.key)}\n`,
  );
});

afterEach(() => rmSync(dir, { recursive: true }));

const run = (args: readonly string[], env: Record<string, string> = {}) =>
  spawnSync('sh', ['tools/init.sh', ...args], {
    cwd: dir,
    encoding: 'utf8',
    env: { PATH: `${dir}/bin:${process.env['PATH']}`, ...env },
  });
const init = (...args: string[]) => run([...args, '--backups-on-this-host']);
const envFile = (): string => readFileSync(join(dir, '.env'), 'utf8');
const settings = (): Record<string, string> =>
  Object.fromEntries(
    [...envFile().matchAll(/^(\w+)=(.*)$/gm)].map(([, name, value = '']) => [
      name,
      value.startsWith('"') ? JSON.parse(value) : value,
    ]),
  );
const fingerprint = (): string =>
  new X509Certificate(ca.crt).fingerprint256.replaceAll(':', '').toLowerCase();

describeOnLinux('init.sh', { because: 'it sets up a Linux host, with sha256sum' }, () => {
  test('an IP address gives valid, private settings with a local CA, and no example secret or demo tenant', () => {
    expect(init('192.0.2.1').stdout).toContain(`--ca-fingerprint ${fingerprint()}`);
    const { values } = loadConfig(settings());
    expect(values).toMatchObject({
      PUBLIC_URL: 'https://192.0.2.1',
      LINK_URL: 'https://192.0.2.1',
      TLS_ROOT_CERT: ca.crt.trim(),
      SIGN_IN_LINKS: false,
      KUBERNETES_RELEASES_URL: 'https://dl.k8s.io/release',
    });
    expect(unusableAddresses(values)).toEqual([]);
    expect(settings()).toMatchObject({ TLS_MODE: 'local', TLS_ROOT_KEY: ca.key, DEMO_TOKEN: '' });
    expect(envFile()).not.toContain('change-me');
    expect(statSync(join(dir, '.env')).mode & 0o777).toBe(0o600);
  });

  test("a name in any case gets Let's Encrypt, and no fingerprint", () => {
    expect(init('Quorate.Example.com').stdout).not.toContain('fingerprint');
    expect(settings()).toMatchObject({
      TLS_MODE: 'acme',
      PUBLIC_ADDRESS: 'quorate.example.com',
      TLS_ROOT_CERT: '',
    });
  });

  test.each([
    [[], 'choose where backups are kept'],
    [['--backup-bucket'], 'needs a value'],
    [['--backup-bucket', 's3://etcd'], 'needs the name of a bucket'],
    [['--backup-dir', 'backups'], 'needs an absolute path'],
    [['--backup-dir', '/absent/backups'], 'is not a directory'],
    [['--backup-dir', '/usr'], 'chown 1000 /usr'],
    [['--backup-bucket', 'etcd', '--backups-on-this-host'], 'only one store'],
  ])('the store %j is refused with "%s"', (args, message) => {
    expect(run(['192.0.2.1', ...args]).stderr).toContain(message);
    expect(existsSync(join(dir, '.env'))).toBe(false);
  });

  test('a bucket takes its credentials from the environment, and a second run cannot name another', () => {
    const { stdout } = run(['192.0.2.1', '--backup-bucket', 'etcd'], {
      BACKUP_BUCKET_SECRET_ACCESS_KEY: 'a$b/c',
    });
    expect(settings()).toMatchObject({
      BACKUP_BUCKET: 'etcd',
      BACKUP_BUCKET_REGION: 'us-east-1',
      BACKUP_BUCKET_SECRET_ACCESS_KEY: "'a$b/c'",
    });
    expect(stdout).not.toContain('a$b/c');
    expect(run(['192.0.2.1']).status).toBe(0);
    expect(run(['192.0.2.1', '--backup-bucket', 'other']).stderr).toContain('set BACKUP_BUCKET in .env');
  });

  test('a directory replaces the volume', () => {
    const mount = join(dir, 'mount');
    mkdirSync(mount);
    chmodSync(mount, 0o777);
    expect(run(['192.0.2.1', '--backup-dir', mount]).status).toBe(0);
    expect(settings()).toMatchObject({ BACKUP_VOLUME: mount, BACKUP_BUCKET: '' });
  });

  test('a root that was saved on Windows gives the same certificate', () => {
    writeFileSync(join(dir, 'root.crt'), `\uFEFF${ca.crt.replaceAll('\n', '\r\n')}`);
    expect(init('q.lan', '--acme-directory', 'https://ca.lan/dir', '--root', 'root.crt').stdout).toContain(
      fingerprint(),
    );
    expect(settings()['TLS_ROOT_CERT']).toBe(ca.crt);
  });

  test.each([
    [['192.0.2.1'], 0, ''],
    [['192.0.2.9'], 1, 'has the address 192.0.2.1'],
    [['192.0.2.1', '--tls', 'acme'], 1, 'has another TLS_MODE'],
  ])('a second run with %j changes nothing, and exits with %i', (args, status, stderr) => {
    init('192.0.2.1');
    const before = envFile();
    expect(init(...args)).toMatchObject({ status, stderr: expect.stringContaining(stderr) });
    expect(envFile()).toBe(before);
  });

  test('an .env with only an address has that address, and is told that its feed is off', () => {
    writeFileSync(join(dir, '.env'), 'PUBLIC_ADDRESS=q.example.com\n');
    expect(init('q.example.com')).toMatchObject({ status: 0, stdout: expect.stringContaining('is off') });
  });

  test('an .env of an earlier release is left as it is', () => {
    writeFileSync(join(dir, '.env'), 'SECRETS_KEY=old\n');
    expect(init('192.0.2.1').stderr).toContain('was not written by this script');
    expect(envFile()).toBe('SECRETS_KEY=old\n');
  });

  test('a database whose .env is missing gets no new secrets', () => {
    writeFileSync(join(dir, 'volume'), '');
    expect(init('192.0.2.1').stderr).toContain('Put its .env back');
    expect(existsSync(join(dir, '.env'))).toBe(false);
  });

  test.each([
    [['https://q.example.com'], 'without a scheme or a port'],
    [['q.example.com:443'], 'without a scheme or a port'],
    [['192.0.2.256'], 'is not supported'],
    [['2001:db8::1'], 'is not supported'],
    [['q.example.com\nLOG_LEVEL=trace'], 'is not supported'],
    [['localhost'], 'other hosts cannot reach'],
    [['quorate.lan'], "Let's Encrypt cannot issue"],
    [['q.example.com', '--tls', 'own'], 'tls/server.crt'],
    [['q.example.com', '--tls', 'none'], 'must be acme, local or own'],
    [['q.example.com', '--root', 'missing.crt'], 'is not a certificate'],
    [[], 'Usage'],
  ])('the arguments %j are refused with "%s"', (args, message) => {
    expect(init(...args).stderr).toContain(message);
    expect(existsSync(join(dir, '.env'))).toBe(false);
  });
});
