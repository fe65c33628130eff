// Statistics and output shared by all benchmarks.
export const median = (values) => percentile(values, 0.5);

export function percentile(values, p) {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * p))];
}

/** @type {(what: string, figure: string, remark?: string) => { what: string, figure: string, remark: string }} */
export const report = (what, figure, remark = '') => ({ what, figure, remark });

/** Writes to stderr, so that stdout holds only results. @param {string} text */
export function progress(text) {
  console.error(`[${process.uptime().toFixed(0).padStart(4)} s] ${text}`);
}
