import { AsyncResource } from 'node:async_hooks';
import type { CallHandler } from '@nestjs/common';
import { Observable } from 'rxjs';

type Handled = Observable<unknown>;

/**
 * Runs the rest of a request in the async context that `enter` opens, and passes the result on outside of that context.
 * Nest would pass it on inside, so an outer interceptor would do its own work with the handler's limits.
 */
export function handleWithin(next: CallHandler, enter: (handle: () => Handled) => Handled): Handled {
  const outside = new AsyncResource('outside-handler');
  // Nest runs the handler in the context in which handle() was called.
  const handled = enter(() => next.handle());
  return new Observable((subscriber) =>
    handled.subscribe({
      next: (value) => outside.runInAsyncScope(() => subscriber.next(value)),
      error: (error: unknown) => outside.runInAsyncScope(() => subscriber.error(error)),
      complete: () => outside.runInAsyncScope(() => subscriber.complete()),
    }),
  );
}
