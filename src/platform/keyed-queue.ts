import { setTimeout as sleep } from 'node:timers/promises';
import { DomainError } from '../domain/shared/errors';

export interface KeyedQueueOptions {
  /** The queue limit per key, including the running task. */
  readonly maxTasks: number;
  /** The pause after each task, which bounds a key's rate. */
  readonly pauseMs: number;
  readonly fullMessage: string;
}

/** Runs one task at a time per key, so that no key exhausts a shared pool. */
export class KeyedQueue {
  private readonly queues = new Map<string, { tasks: number; tail: Promise<unknown> }>();

  constructor(private readonly options: KeyedQueueOptions) {}

  /** @throws DomainError `limited` RATE_LIMITED if the key's queue is full. */
  async run<T>(key: string, task: () => Promise<T>): Promise<T> {
    const { maxTasks, pauseMs, fullMessage } = this.options;
    const queue = this.queues.get(key) ?? { tasks: 0, tail: Promise.resolve() };
    if (queue.tasks >= maxTasks) {
      throw new DomainError('limited', 'RATE_LIMITED', fullMessage, { retryAfterMs: 1000 });
    }
    this.queues.set(key, queue);
    queue.tasks += 1;
    const result = queue.tail.then(task);
    queue.tail = result
      .catch(() => undefined)
      .then(() => (pauseMs > 0 ? sleep(pauseMs) : undefined))
      .then(() => {
        queue.tasks -= 1;
        if (queue.tasks === 0) {
          this.queues.delete(key);
        }
      });
    return result;
  }
}
