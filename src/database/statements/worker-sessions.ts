/**
 * The name of each worker's database session, by which other releases detect it. PostgreSQL ends the session 30 seconds
 * after the worker dies or hangs. A release that changes machine configs or rollout state takes a new name, and adds
 * the last one to the list of older names.
 */
export const WORKER_SESSION = 'quorate-leader-9';
export const OLDER_SESSIONS = [
  'quorate-leader',
  'quorate-leader-2',
  'quorate-leader-3',
  'quorate-leader-4',
  'quorate-leader-5',
  'quorate-leader-6',
  'quorate-leader-7',
  'quorate-leader-8',
];

export const OLDER_WORKERS = `
  SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND application_name = ANY($1)`;
