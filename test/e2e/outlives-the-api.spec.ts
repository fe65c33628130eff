/** Tests that kubectl reaches a tenant's cluster while only the Kubernetes gateway runs, as its own process. */
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { freePort } from '../support/free-port';
import { Installation, READY_MS, until } from './support/installation';

const run = promisify(execFile);

let installation: Installation;
let gateway: ChildProcess;
beforeAll(async () => {
  installation = await Installation.start({ ROLES: 'api,providers,worker' });
  gateway = await startGateway();
}, READY_MS);
afterAll(async () => {
  gateway.kill();
  await installation.remove();
}, READY_MS);

/** Starts a gateway on the embedded gateway's port, so that existing kubeconfigs reach it. */
async function startGateway(): Promise<ChildProcess> {
  const { port, dir } = installation;
  const { passwords, secretsKey } = JSON.parse(readFileSync(join(dir, 'secrets.json'), 'utf8')) as {
    passwords: Record<string, string>;
    secretsKey: string;
  };
  const as = (role: string): string =>
    `postgresql://${role}:${encodeURIComponent(passwords[role] ?? '')}@127.0.0.1:${port + 5}/quorate`;
  const health = await freePort();
  const env = {
    ...process.env,
    ROLES: 'kube-gateway',
    LISTEN_HOST: '127.0.0.1',
    HTTP_PORT: String(health),
    KUBE_GATEWAY_PORT: String(port + 2),
    DATABASE_URL: as('quorate_app'),
    DATABASE_SYSTEM_URL: as('quorate_system'),
    SECRETS_KEY: secretsKey,
  };
  const main = resolve(__dirname, '../../dist/main.js');
  const child = spawn(process.execPath, [main], { env, stdio: 'ignore' });
  await until('the gateway is ready', READY_MS, async () =>
    (await fetch(`http://127.0.0.1:${health}/readyz`)).ok ? true : undefined,
  );
  return child;
}

async function nodes(kubeconfig: string): Promise<string> {
  const env = {
    ...process.env,
    QUORATE_DATA_DIR: installation.dir,
    XDG_CACHE_HOME: join(installation.dir, 'cache'),
    XDG_CONFIG_HOME: join(installation.dir, 'config'),
  };
  const args = ['--kubeconfig', kubeconfig, '--request-timeout', '20s', 'get', 'nodes', '-o', 'name'];
  return (await run('kubectl', args, { env })).stdout;
}

test(
  'kubectl works while the API is stopped, with either kind of kubeconfig',
  async () => {
    const synced = await installation.cli('template', 'sync', '-f', 'templates/managed-xs.yaml', '--wait');
    expect(synced).toMatchObject({ code: 0 });
    const files = { kept: join(installation.dir, 'kept'), fetched: join(installation.dir, 'fetched') };
    const write = (...args: string[]) => installation.cli('cluster', 'kubeconfig', 'demo-xs', ...args);
    expect(await write('--file', files.kept)).toMatchObject({ code: 0 });
    expect(await write('--exec', '--file', files.fetched)).toMatchObject({ code: 0 });
    const before = await nodes(files.fetched); // its certificate is kept for an hour from here on
    const server = installation.pidOf('server') ?? 0;
    process.kill(server, 'SIGSTOP');
    try {
      const health = fetch(`${installation.quickstart.url}/healthz`, { signal: AbortSignal.timeout(1_000) });
      await expect(health).rejects.toThrow();
      expect([await nodes(files.kept), await nodes(files.fetched)]).toEqual([before, before]);
      expect(before).toContain('node/');
    } finally {
      process.kill(server, 'SIGCONT');
    }
  },
  2 * READY_MS,
);
