// What the benches of whole installations share: `npm start` with machines that answer without delay, and modelled etcd.
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { chmodSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { progress } from './measure.mjs';
import { clusterPorts, freeBasePort } from './ports.mjs';

const root = path.resolve(import.meta.dirname, '..');
export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** Keys cost seconds of CPU each and are made ahead in production: the pool is filled before the clock starts. */
export async function startInstallation(keys, settings = {}) {
  progress('Starting an installation');
  const dir = mkdtempSync(path.join(tmpdir(), 'quorate-bench-'));
  // PostgreSQL may be another user here, and must get in.
  chmodSync(dir, 0o711);
  const port = await freeBasePort();
  const env = {
    ...process.env,
    QUORATE_DATA_DIR: dir,
    QUORATE_PORT: String(port),
    KUBE_GATEWAY_CLUSTER_PORTS: clusterPorts(port),
    LOG_LEVEL: 'warn',
    METRICS_TOKEN: randomUUID(),
    SIMULATOR_LATENCY_MS: '0',
    SIMULATOR_KUBERNETES: 'simulated',
    SIMULATOR_ETCD: 'modelled',
    AGENT_MAX_IN_FLIGHT: '32',
    KEY_POOL_SIZE: String(keys),
    WORKER_CONCURRENCY: '32',
    DATABASE_POOL: '16',
    ...settings,
  };
  const child = spawn(process.execPath, [path.join(root, 'tools/start.mjs')], {
    env,
    cwd: root,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await new Promise((resolve, reject) => {
    let text = '';
    child.stdout.on('data', (chunk) => {
      text += chunk;
      if (text.includes('Quorate is ready')) resolve();
    });
    child.once('exit', (code) => reject(new Error(`npm start ended with ${code}`)));
  });
  const quickstart = JSON.parse(readFileSync(path.join(dir, 'quickstart.json'), 'utf8'));
  const { url, token } = quickstart;
  const api = async (pathname, init = {}) => {
    const answer = await fetch(`${url}/api/v1/tenants/demo${pathname}`, {
      ...init,
      headers: { authorization: `Bearer ${token}`, ...(init.body && { 'content-type': 'application/json' }) },
    });
    if (!answer.ok) throw new Error(`${pathname}: ${answer.status} ${await answer.text()}`);
    return answer.json();
  };
  const simulator = JSON.parse(readFileSync(path.join(dir, 'simulator.json'), 'utf8'));
  const machines = async () => {
    const authorization = `Bearer ${simulator.token}`;
    return (await (await fetch(`${simulator.url}/machines`, { headers: { authorization } })).json()).machines;
  };
  const metrics = async () =>
    (await fetch(`${url}/metrics`, { headers: { authorization: `Bearer ${env.METRICS_TOKEN}` } })).text();
  const stop = async () => {
    const gone = new Promise((resolve) => child.once('exit', resolve));
    child.kill('SIGINT');
    await gone;
    rmSync(dir, { recursive: true, force: true });
  };
  return { api, machines, metrics, quickstart, dir, stop };
}

export async function keysReady({ metrics }, wanted) {
  progress(`Waiting for ${wanted} service account keys`);
  for (const end = Date.now() + 600_000; Date.now() < end; await sleep(500)) {
    const ready = /^quorate_service_account_keys_ready (\d+)/m.exec(await metrics());
    if (ready !== null && Number(ready[1]) >= wanted) return;
  }
  throw new Error('the key pool does not fill');
}
