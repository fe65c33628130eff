import { once } from 'node:events';
import type { Socket } from 'node:net';
import { PassThrough, Writable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { SOCKET_BUFFER_BYTES } from '../../platform/network/machine-dialer';
import { forwardRecords } from './forward-records';

const RECORD = Buffer.alloc(16_384);

test('writes records in batches, stops reading for a slow receiver, and loses none', async () => {
  const from = new PassThrough();
  const batches: number[] = [];
  let release: (() => void) | undefined;
  const to = new Writable({
    writev(records, done) {
      if (batches.push(records.length) === 1) {
        release = done;
      } else {
        done();
      }
    },
  });
  forwardRecords(from as unknown as Socket, to as Socket);
  for (let count = 0; count < 100; count += 1) {
    from.write(RECORD);
  }
  from.end();
  await setImmediate();
  await setImmediate();
  expect(to.writableLength).toBe(SOCKET_BUFFER_BYTES);
  release?.();
  await once(to, 'finish');
  expect(batches.reduce((sum, size) => sum + size)).toBe(100);
  expect(batches.length).toBeLessThan(20);
});

test('passes on an end that came before it started', async () => {
  const from = new PassThrough().end().resume();
  await once(from, 'end');
  const to = new PassThrough();
  forwardRecords(from as unknown as Socket, to as unknown as Socket);
  expect(to.writableEnded).toBe(true);
});
