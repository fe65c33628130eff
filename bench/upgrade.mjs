// A Talos upgrade of 3 control planes and 20 workers on simulated machines. The baseline is the time that machines spend
// pulling the image and rebooting; the rest is Quorate's overhead. Runs with instant boots and with boots of a few seconds.
import { keysReady, sleep, startInstallation } from './installation.mjs';
import { progress, report } from './measure.mjs';

const template = (workers) => `kind: Cluster
name: rising
kubernetes: { version: v1.36.3 }
talos: { version: v1.13.8 }
---
kind: ControlPlane
managed: { enabled: true, size: m }
---
kind: Workers
name: general
machineClass: { name: small, size: ${workers} }
`;
/** Of each stage of a boot, and of the pull before it. */
const STAGES_MS = [0, 1000];
const LOOK_MS = 20;
const LIMIT_MS = 30 * 60_000;

const send = (body) => ({ method: 'POST', body: JSON.stringify(body) });

async function finished({ api }, { id }) {
  for (const end = Date.now() + LIMIT_MS; Date.now() < end; await sleep(100)) {
    const { state, error } = await api(`/operations/${id}`);
    if (state === 'Succeeded') return;
    if (state === 'Failed') throw new Error(`the operation failed: ${JSON.stringify(error)}`);
  }
  throw new Error('the operation has not ended after half an hour');
}

/** Adds up the time in which at least one machine was away, until `done`. */
async function watchBoots({ machines }, done) {
  let away = 0;
  let isOver = false;
  done.finally(() => (isOver = true)).catch(() => undefined);
  for (let last = performance.now(); !isOver; await sleep(LOOK_MS)) {
    const seen = await machines();
    const now = performance.now();
    if (seen.some(({ stage }) => stage !== 'running')) away += now - last;
    last = now;
  }
  return away;
}

async function upgrade(stageMs, workers) {
  const installation = await startInstallation(1, { SIMULATOR_LATENCY_MS: String(stageMs) });
  try {
    await keysReady(installation, 1);
    const [provider] = (await installation.api('/providers')).items;
    const shape = { cpus: 2, memoryBytes: 4 * 2 ** 30, diskBytes: 20 * 2 ** 30 };
    await installation.api('/machine-classes', send({ name: 'small', provider: provider.name, ...shape }));
    await finished(
      installation,
      await installation.api('/templates:sync', send({ template: template(workers) })),
    );
    progress(`Upgrading with ${stageMs} ms per boot stage`);
    const begin = performance.now();
    const start = await installation.api('/clusters/rising/upgrade:start', send({ talosVersion: 'v1.13.9' }));
    const done = finished(installation, start);
    const [away] = await Promise.all([watchBoots(installation, done), done]);
    return { all: performance.now() - begin, own: away + (3 + workers) * stageMs };
  } finally {
    await installation.stop();
  }
}

export const SMOKE = { workers: 1, stagesMs: [0] };

export async function run({ workers = 20, stagesMs = STAGES_MS } = {}) {
  const seconds = (ms) => `${(ms / 1000).toFixed(1)} s`;
  const reports = [];
  for (const stageMs of stagesMs) {
    const { all, own } = await upgrade(stageMs, workers);
    const share = `${((1 - own / all) * 100).toFixed(0)} %`;
    reports.push(
      report(`upgrade of 3 control planes and ${workers} workers, total`, seconds(all)),
      report('image pulls and reboots', seconds(own), 'baseline'),
      report(`overhead per boot of ${seconds(own / (3 + workers))}`, seconds((all - own) / (3 + workers))),
      report('overhead share', share, stageMs > 0 ? 'target < 20 %' : ''),
    );
  }
  return reports;
}
