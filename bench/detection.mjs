// Times how long a dead control plane keeps the verdict `available`, with and without a client that connects to it.
import { connect } from 'node:tls';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { parse } from 'yaml';
import { sleep, startInstallation } from './installation.mjs';
import { progress, report } from './measure.mjs';

export const SMOKE = { sizes: ['xs'], withBaseline: false };

const TARGET_SECONDS = 15;
/** Past the time for which a reconcile trusts its last probes, so that the cluster is idle when it dies. */
const IDLE_MS = 21_000;

async function until(what, probe) {
  for (const end = Date.now() + 300_000; Date.now() < end; await sleep(100)) {
    if (await probe()) return;
  }
  throw new Error(`timed out until ${what}`);
}

/** Returns the new cluster's machines, and where its clients connect. */
async function create({ api, machines }, name, size) {
  const post = (route, body) => api(route, { method: 'POST', body: JSON.stringify(body) });
  progress(`Creating ${name}`);
  const others = new Set((await machines()).map(({ ref }) => ref));
  const { id } = await post('/clusters', { name, size });
  await until(`${name} is Ready`, async () => (await api(`/operations/${id}`)).state === 'Succeeded');
  const { cluster } = parse((await post(`/clusters/${name}/kubeconfig`, {})).kubeconfig).clusters[0];
  const { hostname: host, port } = new URL(cluster.server);
  return {
    name,
    refs: (await machines()).map(({ ref }) => ref).filter((ref) => !others.has(ref)),
    endpoint: { host, port: Number(port), servername: cluster['tls-server-name'] ?? host },
  };
}

async function cutPower({ dir }, machine) {
  const { url, token } = JSON.parse(readFileSync(path.join(dir, 'simulator.json'), 'utf8'));
  const answer = await fetch(`${url}/faults`, {
    method: 'PUT',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: JSON.stringify({ machine, kind: 'die' }),
  });
  if (!answer.ok) throw new Error(`cannot power off ${machine}: ${answer.status}`);
}

function knock(endpoint) {
  const socket = connect({ ...endpoint, rejectUnauthorized: false }, () => socket.destroy());
  socket.on('error', () => socket.destroy());
}

async function timeDetection(installation, { name, refs, endpoint }, hasClient) {
  const status = async () => (await installation.api(`/clusters/${name}`)).verdict.status;
  if ((await status()) !== 'available') throw new Error(`${name} is not available`);
  const client = hasClient ? setInterval(knock, 1000, endpoint) : undefined;
  try {
    const start = performance.now();
    await Promise.all(refs.map((ref) => cutPower(installation, ref)));
    await until(`${name} is unknown`, async () => (await status()) === 'unknown');
    return (performance.now() - start) / 1000;
  } finally {
    clearInterval(client);
  }
}

/** @param {{ sizes?: string[], withBaseline?: boolean }} options */
export async function run({ sizes = ['xs', 'm'], withBaseline = true } = {}) {
  const cases = [
    ...sizes.map((size) => ({ size, hasClient: true })),
    ...(withBaseline ? [{ size: 'xs', hasClient: false }] : []),
  ];
  const installation = await startInstallation(cases.length);
  try {
    const clusters = [];
    for (const [index, { size }] of cases.entries())
      clusters.push(await create(installation, `c${index}`, size));
    await sleep(IDLE_MS);
    const reports = [];
    for (const [index, { size, hasClient }] of cases.entries()) {
      const seconds = await timeDetection(installation, clusters[index], hasClient);
      const what = `dead ${size} control plane until unknown, ${hasClient ? 'one connection a second' : 'no client'}`;
      reports.push(
        report(what, `${seconds.toFixed(1)} s`, hasClient ? `target ${TARGET_SECONDS} s` : 'baseline'),
      );
    }
    return reports;
  } finally {
    await installation.stop();
  }
}
