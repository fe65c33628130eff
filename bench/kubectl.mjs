// kubectl with a revocable kubeconfig, whose TLS ends at the gateway, against one of break-glass, which passes through it.
// The API server is real. Both routes alternate and the medians are compared.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { sleep, startInstallation } from './installation.mjs';
import { median, progress, report } from './measure.mjs';

const TEMPLATE = `kind: Cluster
name: bench
kubernetes: { version: v1.34.3 }
talos: { version: v1.13.9 }
---
kind: ControlPlane
managed: { enabled: true, size: xs }
`;
const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';
const ROUTES = { passthrough: { breakGlass: true }, revocable: {} };

/** Runs kubectl, and returns its time and the size of its output. */
async function kubectl(kubeconfig, args, input) {
  const began = performance.now();
  const env = { PATH: process.env.PATH, HOME: path.dirname(kubeconfig), KUBECONFIG: kubeconfig };
  const child = spawn('kubectl', args, { env, stdio: ['pipe', 'pipe', 'inherit'] });
  child.stdin.end(input);
  let bytes = 0;
  child.stdout.on('data', (piece) => (bytes += piece.length));
  const [code] = await once(child, 'close');
  if (code !== 0) throw new Error(`kubectl ${args.join(' ')} ended with ${code}`);
  return { ms: performance.now() - began, bytes };
}

async function createCluster({ api, dir }) {
  progress('Creating a cluster');
  const post = (route, body) => api(route, { method: 'POST', body: JSON.stringify(body) });
  const { id } = await post('/templates:sync', { template: TEMPLATE });
  for (
    const end = Date.now() + 600_000;
    (await api(`/operations/${id}`)).state !== 'Succeeded';
    await sleep(500)
  ) {
    if (Date.now() > end) throw new Error('the cluster does not become ready');
  }
  const files = {};
  for (const [route, terms] of Object.entries(ROUTES)) {
    files[route] = path.join(dir, `${route}.kubeconfig`);
    writeFileSync(files[route], (await post('/clusters/bench/kubeconfig', terms)).kubeconfig, {
      mode: 0o600,
    });
  }
  return files;
}

async function compare(what, files, args, rounds) {
  progress(`Measuring ${what}`);
  const times = { passthrough: [], revocable: [] };
  const { bytes } = await kubectl(files.passthrough, args);
  await kubectl(files.revocable, args);
  for (let round = 0; round < rounds; round += 1) {
    for (const route of Object.keys(ROUTES)) times[route].push((await kubectl(files[route], args)).ms);
  }
  const [passthrough, revocable] = [median(times.passthrough), median(times.revocable)];
  return report(
    what,
    `${revocable.toFixed(0)} ms, ${(revocable / passthrough).toFixed(2)}x`,
    `passthrough ${passthrough.toFixed(0)} ms; ${bytes} bytes; target 1.2x`,
  );
}

export const SMOKE = { rounds: 1, megabytes: 1 };

export async function run({ rounds = 11, megabytes = 100 } = {}) {
  const installation = await startInstallation(1, { SIMULATOR_KUBERNETES: 'auto', SIMULATOR_ETCD: 'real' });
  try {
    const files = await createCluster(installation);
    const small = await compare('kubectl get namespaces', files, ['get', 'namespaces'], 9 * rounds);
    for (let made = 0; made < megabytes; made += 1) {
      const configMap = { metadata: { name: `filler-${made}` }, data: { text: 'x'.repeat(1_000_000) } };
      await kubectl(
        files.passthrough,
        ['create', '--raw', CONFIG_MAPS, '-f', '-'],
        JSON.stringify(configMap),
      );
    }
    const list = ['get', '--raw', CONFIG_MAPS, '--disable-compression'];
    return [small, await compare(`a list of ${megabytes} MB`, files, list, rounds)];
  } finally {
    await installation.stop();
  }
}
