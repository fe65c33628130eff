import { Attempts, idempotencyKeyOf } from './write-attempts';

const post = (body: string): Request => new Request('http://127.0.0.1/tokens', { method: 'POST', body });

test('a second click while the first is open sends nothing, and gets the same result', async () => {
  const attempts = new Attempts();
  const sent: string[] = [];
  const act = async (name: string): Promise<number> => Promise.resolve(sent.push(name));
  const results = await Promise.all(['a', 'a', 'b'].map((name) => attempts.run(act, name)));
  expect([results, await attempts.run(act, 'a')]).toEqual([[1, 1, 2], 3]);
});

test('a retry has the key of the attempt that failed, and another request or a later action has a new one', async () => {
  const attempts = new Attempts();
  const keys: (string | undefined)[] = [];
  const send = (body: string, fails: boolean): Promise<unknown> =>
    attempts
      .run(async () => {
        keys.push(await idempotencyKeyOf(post(body)));
        return fails ? Promise.reject(new Error('cut off')) : undefined;
      }, body)
      .catch(() => undefined);
  await send('one', true);
  await send('two', true);
  await send('one', false);
  await send('one', false);
  expect(keys.map((key) => keys.indexOf(key))).toEqual([0, 1, 0, 3]);
  expect(await idempotencyKeyOf(post('a preview'))).toBeUndefined();
});
