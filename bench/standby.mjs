// Times a new cluster up to its first kubectl write, with and without a standby. It needs kubectl on PATH, and the
// programs of a real control plane (docs/how-to/embedded.md).
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import { keysReady, sleep, startInstallation } from './installation.mjs';
import { median, progress, report } from './measure.mjs';

export const SMOKE = { stageMs: 0, slowSamples: 1, samples: 1, kubernetes: 'simulated' };

const CLI = path.resolve(import.meta.dirname, '../bin/quorate.mjs');
/** Undoes the settings with which other benchmarks speed up `npm start`. */
const DEFAULTS = Object.fromEntries(
  [
    'SIMULATOR_LATENCY_MS',
    'SIMULATOR_ETCD',
    'AGENT_MAX_IN_FLIGHT',
    'KEY_POOL_SIZE',
    'WORKER_CONCURRENCY',
    'DATABASE_POOL',
  ].map((name) => [name, undefined]),
);

async function until(what, probe) {
  for (const end = Date.now() + 300_000; Date.now() < end; await sleep(100)) {
    if (await probe()) return;
  }
  throw new Error(`timed out until ${what}`);
}

function clientsOf({ dir }) {
  const env = { ...process.env, QUORATE_DATA_DIR: dir, XDG_CONFIG_HOME: dir };
  const run = async (program, ...args) => (await promisify(execFile)(program, args, { env })).stdout;
  const quorate = (...args) => run(process.execPath, CLI, ...args);
  const standby = async (...args) =>
    JSON.parse(await quorate('platform', 'standby', ...args, '--tenant', 'platform', '-o', 'json'));
  const write = (file) =>
    until('kubectl writes', () =>
      run('kubectl', '--kubeconfig', file, '--cache-dir', dir, 'create', 'configmap', 'first').then(
        () => true,
        () => false,
      ),
    );
  return { quorate, standby, write };
}

async function createWithApi(installation, name, file) {
  const post = (route, body) => installation.api(route, { method: 'POST', body: JSON.stringify(body) });
  const { id } = await post('/clusters', { name });
  await until(
    `${name} is Ready`,
    async () => (await installation.api(`/operations/${id}`)).state === 'Succeeded',
  );
  await writeFile(file, (await post(`/clusters/${name}/kubeconfig`, {})).kubeconfig);
}

async function createWithCli(installation, name, file) {
  const { quorate } = clientsOf(installation);
  await quorate('cluster', 'create', name, '--wait');
  await quorate('cluster', 'kubeconfig', name, '--file', file);
}

async function timeCreation(installation, create, name, kubernetes) {
  const { quorate, write } = clientsOf(installation);
  const file = path.join(installation.dir, `${name}.kubeconfig`);
  await keysReady(installation, 1);
  progress(`Creating ${name}`);
  const start = performance.now();
  await create(installation, name, file);
  await write(file);
  const elapsed = performance.now() - start;
  progress(`${name} took ${elapsed.toFixed(0)} ms`);
  const simulated = (await installation.machines()).find((one) => one.kubernetes?.kind === 'simulated');
  if (kubernetes === 'auto' && simulated)
    throw new Error(`Kubernetes is simulated: ${simulated.kubernetes.reason}`);
  await quorate('cluster', 'delete', name, '--confirm', name, '--wait');
  return elapsed;
}

async function compare(label, create, samples, settings) {
  const installation = await startInstallation(0, { ...DEFAULTS, ...settings });
  const { standby } = clientsOf(installation);
  const time = (name) => timeCreation(installation, create, name, settings.SIMULATOR_KUBERNETES);
  const ordinary = [];
  const claimed = [];
  try {
    for (let sample = 0; sample < samples; sample += 1) ordinary.push(await time(`ordinary-${sample}`));
    await standby('set', '--size', 'xs', '--count', '1');
    for (let sample = 0; sample < samples; sample += 1) {
      await until(
        'a standby is Ready',
        async () => (await sleep(1000), await standby('list')).items[0].ready === 1,
      );
      claimed.push(await time(`claimed-${sample}`));
    }
    const { hits } = (await standby('list')).items[0];
    if (hits !== samples) throw new Error(`only ${hits} of ${samples} clusters claimed a standby`);
  } finally {
    await installation.stop();
  }
  const seconds = (values) => `${(median(values) / 1000).toFixed(2)} s`;
  const ratio = (median(claimed) / median(ordinary)).toFixed(3);
  return [
    report(`${label}, ordinary creation`, seconds(ordinary), 'baseline'),
    report(`${label}, from a pool`, seconds(claimed), `${ratio}x`),
  ];
}

/** @param {{ stageMs?: number, slowSamples?: number, samples?: number, kubernetes?: string }} options */
export async function run({ stageMs = 8_500, slowSamples = 1, samples = 3, kubernetes = 'auto' } = {}) {
  const backend = { SIMULATOR_KUBERNETES: kubernetes };
  const slow = { ...backend, SIMULATOR_LATENCY_MS: String(stageMs) };
  return [
    ...(await compare('first write with slow machines', createWithApi, slowSamples, slow)),
    ...(await compare('first write with the CLI on npm start', createWithCli, samples, backend)),
  ];
}
