const GIB = 2 ** 30;
/** A Jest worker with its share of PostgreSQL and of the programs that its tests start. */
const BYTES_PER_WORKER = 1.5 * GIB;
/** With more, the workers would share blocks of ports (test/support/free-port.ts) and exhaust PostgreSQL's connections. */
const MAX_WORKERS = 8;

/**
 * Chooses one Jest worker more than there are cores, because tests also wait. The workers leave a third of the memory
 * to other programs.
 * @param {{ cores: number, hostBytes: number, limitBytes?: number }} host `limitBytes` is a container's limit, or 0
 * @returns {number}
 */
function countWorkers({ cores, hostBytes, limitBytes }) {
  const bytes = Math.min(hostBytes, limitBytes || Infinity);
  const fitting = Math.floor((bytes * 2) / 3 / BYTES_PER_WORKER);
  return Math.max(1, Math.min(cores + 1, fitting, MAX_WORKERS));
}

module.exports = { countWorkers };
