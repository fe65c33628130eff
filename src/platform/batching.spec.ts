import { batched, SharedReads } from './batching';

test('concurrent lookups share one query, and each gets its own value', async () => {
  const queries: string[][] = [];
  const find = batched((keys) => {
    queries.push(keys);
    return Promise.resolve(new Map(Object.entries({ a: 1, b: 2 })));
  });
  expect(await Promise.all(['a', 'b', 'a', 'c'].map((key) => find(key)))).toEqual([1, 2, 1, undefined]);
  await find('b');
  expect(queries).toEqual([['a', 'b', 'c'], ['b']]);
});

test('the same key in two groups is read once for each, and gets the value of its own group', async () => {
  const queries: [string, string[]][] = [];
  const find = batched((keys, group) => {
    queries.push([group, keys]);
    return Promise.resolve(new Map(keys.map((key) => [key, `${key} of ${group}`])));
  });
  expect(await Promise.all([find('a', 'acme'), find('a', 'globex'), find('b', 'acme')])).toEqual([
    'a of acme',
    'a of globex',
    'b of acme',
  ]);
  expect(queries).toEqual([
    ['acme', ['a', 'b']],
    ['globex', ['a']],
  ]);
});

test('a caller never joins a read that has started', async () => {
  const reads = new SharedReads<string>();
  let late: Promise<string> | undefined;
  await reads.run('token', () => {
    late = reads.run('token', () => Promise.resolve('revoked'));
    return Promise.resolve('valid');
  });
  expect(await late).toBe('revoked');
});

test('a failure reaches only the callers that share the read', async () => {
  const reads = new SharedReads<string>();
  const read = (key: string): Promise<string> => reads.run(key, () => Promise.resolve(key));
  const results = await Promise.allSettled([
    reads.run('a', () => Promise.reject(new Error('down'))),
    read('a'),
    read('b'),
  ]);
  expect(results.map(({ status }) => status)).toEqual(['rejected', 'rejected', 'fulfilled']);
  expect(await read('a')).toBe('a');
});
