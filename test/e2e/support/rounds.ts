/** How often a test repeats a fault: twice in CI, and `soak` times under `npm run test:soak`. */
export const rounds = (soak: number): number => (process.env['QUORATE_SOAK'] === '1' ? soak : 2);
