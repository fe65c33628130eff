// The cost of a diff by the number of machines, and what another tenant notices meanwhile.
import { largeTemplate } from '../test/support/large-template.cjs';
import { keysReady, sleep, startInstallation } from './installation.mjs';
import { median, percentile, progress, report } from './measure.mjs';

/** @param {() => Promise<unknown>} work */
async function timed(work) {
  const start = performance.now();
  await work();
  return performance.now() - start;
}

/** Adds the latency of `read` to `samples` until `work` ends. */
async function sampleDuring(work, read, samples) {
  let isDone = false;
  const result = work.finally(() => (isDone = true));
  while (!isDone) {
    samples.push(await timed(read));
    await sleep(5);
  }
  return result;
}

export const SMOKE = { rounds: 1, kilobytes: 20, warmUpMs: 0 };

export async function run({ rounds = 12, kilobytes = 900, warmUpMs = 10_000 } = {}) {
  const installation = await startInstallation(2);
  const { url, token, operatorToken } = installation.quickstart;
  const call = async (path, bearer, body) => {
    const headers = { authorization: `Bearer ${bearer}`, 'content-type': 'application/json' };
    const response = await fetch(`${url}/api/v1/tenants${path}`, {
      headers,
      ...(body && { method: 'POST', body }),
    });
    if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
    return Buffer.from(await response.arrayBuffer());
  };
  const bodyOf = (machines, word) =>
    Buffer.from(JSON.stringify(largeTemplate({ name: `of-${machines}`, kilobytes, machines, word })));
  const times = { 10: [], 100: [] };
  const idle = [];
  const busy = [];
  try {
    await call('', operatorToken, JSON.stringify({ name: 'other' }));
    const created = await call(
      '/other/tokens',
      operatorToken,
      JSON.stringify({ name: 'bench', role: 'admin' }),
    );
    const { token: otherToken } = JSON.parse(created.toString());
    const read = () => call('/other/clusters', otherToken);
    for (const machines of [10, 100]) await call('/demo/templates:sync', token, bodyOf(machines));
    await sampleDuring(sleep(warmUpMs), read, []);
    await keysReady(installation, 2);
    for (let round = 0; round < rounds; round += 1) {
      progress(`Round ${round + 1} of ${rounds}`);
      for (const machines of [10, 100]) {
        // Every line of the patch changes each time, so no cache helps.
        const body = bodyOf(machines, `${machines + round}`.padStart(5, 'w'));
        const ms = await sampleDuring(
          timed(() => call('/demo/templates:preview', token, body)),
          read,
          busy,
        );
        times[machines].push(ms);
        await sampleDuring(sleep(ms), read, idle);
      }
    }
  } finally {
    await installation.stop();
  }
  const ratio = (what, figure, baseline) =>
    report(
      what,
      `${(figure / baseline).toFixed(2)}x`,
      `${figure.toFixed(1)} ms against ${baseline.toFixed(1)} ms`,
    );
  return [
    ratio(`diff of a ${kilobytes} KB patch, 100 machines against 10`, median(times[100]), median(times[10])),
    ratio(
      "another tenant's p99 during the diffs against between them",
      percentile(busy, 0.99),
      percentile(idle, 0.99),
    ),
  ];
}
