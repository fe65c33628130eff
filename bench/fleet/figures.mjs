// Formats the figures of the fleet benchmarks.
const GROUPS = {
  quorate: 'Quorate',
  postgres: 'PostgreSQL',
  redis: 'Redis',
  simulator: 'simulator and agent',
};

/** @type {(ms: number) => string} */
export const seconds = (ms) => `${(ms / 1000).toFixed(2)} s`;
/** @type {(rate: number) => string} */
export const perSecond = (rate) => `${rate.toFixed(2)}/s`;
/** @type {(value: number, baseline: number) => string} */
export const ratio = (value, baseline) => `${(value / baseline).toFixed(2)}x`;

/** @type {(counters: Record<string, number>, divisor: number) => string} */
export const cpuShares = (counters, divisor) =>
  Object.entries(GROUPS)
    .filter(([group]) => counters[group] > 0)
    .map(([group, label]) => `${label} ${(counters[group] / divisor).toFixed(0)} ms`)
    .join(', ');
