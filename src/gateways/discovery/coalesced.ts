import { setTimeout as sleep } from 'node:timers/promises';

/** Callers share the next run of `work`, which starts after their call and at least `pauseMs` after the previous run. */
export function coalesced(pauseMs: number, work: () => Promise<void>): () => Promise<void> {
  let idle: Promise<unknown> = Promise.resolve();
  let next: Promise<void> | undefined;
  return () => {
    if (next === undefined) {
      next = idle.then(() => {
        next = undefined;
        return work();
      });
      idle = next.catch(() => undefined).then(() => sleep(pauseMs, undefined, { ref: false }));
    }
    return next;
  };
}
