import { once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { withTimeout } from './with-timeout';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

test('a timeout that is combined with another signal fires after a garbage collection', async () => {
  const signal = withTimeout(200, [new AbortController().signal]);
  const aborted = once(signal, 'abort');
  await setImmediate();
  collectGarbage();
  await aborted;
  expect(signal.reason).toMatchObject({ name: 'TimeoutError' });
});

test('another signal that aborts first gives its reason', () => {
  const other = new AbortController();
  const signal = withTimeout(60_000, [other.signal]);
  other.abort('stopped');
  expect(signal.reason).toBe('stopped');
});
