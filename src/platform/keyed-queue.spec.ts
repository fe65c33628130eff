import { KeyedQueue } from './keyed-queue';

test('a full queue refuses only its own key, and continues after a failure', async () => {
  const queue = new KeyedQueue({ maxTasks: 2, pauseMs: 0, fullMessage: 'full' });
  const ran: string[] = [];
  let fail: (error: Error) => void = () => undefined;
  const first = queue.run('a', () => new Promise((_, reject) => (fail = reject)));
  const second = queue.run('a', async () => ran.push('a'));
  await expect(queue.run('a', async () => ran.push('refused'))).rejects.toMatchObject({
    code: 'RATE_LIMITED',
  });
  await queue.run('b', async () => ran.push('b'));
  fail(new Error('failed'));
  await expect(first).rejects.toThrow('failed');
  await second;
  expect(ran).toEqual(['b', 'a']);
});
