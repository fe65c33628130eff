import { PassThrough } from 'node:stream';
import { ReplySink } from './reply-sink';

const full = (): PassThrough => new PassThrough({ highWaterMark: 1 });

describe(ReplySink.name, () => {
  it('waits for a slow reader without leaking listeners', async () => {
    const response = full();
    const sink = new ReplySink(response);
    const listeners = (): number =>
      response.eventNames().reduce((sum, name) => sum + response.listenerCount(name), 0);
    const before = listeners();
    for (let frame = 0; frame < 20; frame++) {
      const written = sink.write(`data: ${frame}\n\n`);
      expect(String(response.read())).toBe(`data: ${frame}\n\n`);
      await written;
    }
    expect(listeners()).toBe(before);
  });

  it.each(['destroy', 'end'] as const)(
    'a pending write resolves when the stream closes (%s)',
    async (how) => {
      const response = full();
      const sink = new ReplySink(response);
      const written = sink.write('data: 0\n\n');
      if (how === 'destroy') {
        response.destroy();
      } else {
        sink.end();
      }
      await written;
      expect(sink.isClosed).toBe(true);
    },
  );

  it('a write to an already closed response resolves at once', async () => {
    const response = full();
    response.destroy();
    await new Promise((resolve) => response.once('close', resolve));
    const sink = new ReplySink(response);
    await sink.write('data: 0\n\n');
    expect(sink.isClosed).toBe(true);
  });

  it('disconnects a reader that stalls past the timeout', async () => {
    const response = full();
    const sink = new ReplySink(response, 10);
    await sink.write('data: 0\n\n');
    expect([sink.isClosed, response.destroyed]).toEqual([true, true]);
  });
});
