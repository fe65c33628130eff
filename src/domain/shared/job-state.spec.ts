import { evaluateJobState } from './job-state';

const minute = (n: number | null): Date | null => (n === null ? null : new Date(n * 60_000));

test.each([
  [null, null, 1, 'Unknown'],
  [59, null, 1, 'OK'],
  [59, 30, 1, 'OK'],
  [59, 59, 1, 'Failing'],
  [50, null, 1, 'Overdue'],
  [50, 50, 1, 'Overdue'],
  [10, null, 60, 'OK'],
  [59, null, undefined, 'Unknown'],
  [59, 59, undefined, 'Failing'],
])(
  'at minute 60, a job that ran at %s, failed at %s and runs every %s minutes is %s',
  (ran, failed, every, state) => {
    const runs = { ranAt: minute(ran), failedAt: minute(failed), everyMs: every && every * 60_000 };
    expect(evaluateJobState(runs, new Date(3_600_000))).toBe(state);
  },
);
