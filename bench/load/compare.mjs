// Applies the same closed-loop load to Quorate and to a baseline server, in alternating rounds.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { median, progress, report } from '../measure.mjs';

/** @typedef {{ calls: (() => Promise<unknown>)[], cpuSeconds: () => Promise<number> }} Side one call per client */
/** @typedef {{ rate: number, cpuMs: number }} Throughput calls per second, and server CPU per call */

/** Runs `work` with a server of baseline-servers.mjs in a child process. */
export async function withBaseline(kind, options, work) {
  const child = fork(path.join(import.meta.dirname, 'baseline-servers.mjs'));
  const ask = async (message) => {
    child.send(message);
    return (await once(child, 'message', { signal: AbortSignal.timeout(120_000) }))[0];
  };
  try {
    return await work({ port: await ask({ kind, options }), cpuSeconds: () => ask('cpu') });
  } finally {
    child.kill();
  }
}

/** @type {(side: Side, durationMs: number) => Promise<Throughput>} */
async function applyLoad({ calls, cpuSeconds }, durationMs) {
  const cpuBefore = await cpuSeconds();
  const start = performance.now();
  let count = 0;
  await Promise.all(
    calls.map(async (call) => {
      do {
        await call();
        count += 1;
      } while (performance.now() - start < durationMs);
    }),
  );
  const rate = (count * 1000) / (performance.now() - start);
  return { rate, cpuMs: (((await cpuSeconds()) - cpuBefore) * 1000) / count };
}

/**
 * The medians of each side, after a warm-up round, by default of twice the length.
 * @type {(what: string, sides: Side[], size: { rounds: number, roundMs: number, warmUpMs?: number }) => Promise<Throughput[]>}
 */
export async function compare(what, sides, { rounds, roundMs, warmUpMs = 2 * roundMs }) {
  const samples = sides.map(() => []);
  for (let round = 0; round <= rounds; round += 1) {
    progress(`${what}: ${round === 0 ? 'warm-up' : `round ${round} of ${rounds}`}`);
    for (const [index, side] of sides.entries())
      samples[index].push(await applyLoad(side, round === 0 ? warmUpMs : roundMs));
  }
  return samples.map(([, ...measured]) => ({
    rate: median(measured.map(({ rate }) => rate)),
    cpuMs: median(measured.map(({ cpuMs }) => cpuMs)),
  }));
}

/** @type {(what: string, ours: Throughput, baseline: Throughput, target?: number) => object} */
export const reportRatio = (what, ours, baseline, target) =>
  report(
    what,
    `${Math.round(ours.rate)}/s, ${(ours.rate / baseline.rate).toFixed(2)}x`,
    `baseline ${Math.round(baseline.rate)}/s; server CPU ${ours.cpuMs.toFixed(2)} ms each against ${baseline.cpuMs.toFixed(2)} ms` +
      (target === undefined ? '' : `; target ${target}x`),
  );
