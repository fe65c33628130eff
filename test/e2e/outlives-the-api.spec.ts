/** Tests that kubectl reaches a tenant's cluster while only the Kubernetes gateway runs, as its own process. */
import { execFile, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Installation, READY_MS } from './support/installation';
import { startGateway } from './support/start-gateway';

const run = promisify(execFile);

let installation: Installation;
let gateway: ChildProcess;
beforeAll(async () => {
  installation = await Installation.start({ ROLES: 'api,providers,worker' });
  // On the embedded gateway's port, so that kubeconfigs reach it.
  gateway = await startGateway(installation, installation.port + 2);
}, READY_MS);
afterAll(async () => {
  gateway.kill();
  await installation.remove();
}, READY_MS);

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
