import { AsyncLocalStorage } from 'node:async_hooks';
import { setImmediate } from 'node:timers/promises';
import { catchError, firstValueFrom, map, Observable, of } from 'rxjs';
import { handleWithin } from './handle-within';

test.each(['next', 'error'] as const)(
  'a handler that ends with %s runs in the inner context, and its result arrives in the outer one',
  async (end) => {
    const storage = new AsyncLocalStorage<string>();
    const handle = () => {
      const started = setImmediate();
      const run = AsyncLocalStorage.snapshot();
      return new Observable((subscriber) => {
        void started.then(() => run(() => subscriber[end](storage.getStore())));
      });
    };
    const seen = storage
      .run('outer', () => handleWithin({ handle }, (work) => storage.run('inner', work)))
      .pipe(
        catchError((error: unknown) => of(error)),
        map((inHandler) => [inHandler, storage.getStore()]),
      );
    expect(await firstValueFrom(seen)).toEqual(['inner', 'outer']);
  },
);
