import { Metrics } from './metrics';

const scrape = async (metrics: Metrics): Promise<string[]> =>
  (await metrics.registry.metrics()).split('\n').filter((line) => /^quorate_(clusters|keys)/.test(line));

test('omits an unreadable gauge, and still serves the others', async () => {
  const metrics = new Metrics();
  let isAway = false;
  let clusters = [{ labels: { state: 'Ready' }, value: 2 }];
  metrics.readGauges('clusters', 'c', ['state'], () =>
    isAway ? Promise.reject(new Error('no database')) : Promise.resolve(clusters),
  );
  metrics.readGauge('keys', 'k', () => 4);
  expect(await scrape(metrics)).toEqual(['quorate_clusters{state="Ready"} 2', 'quorate_keys 4']);
  clusters = [{ labels: { state: 'Degraded' }, value: 1 }];
  expect(await scrape(metrics)).toEqual(['quorate_clusters{state="Degraded"} 1', 'quorate_keys 4']);
  isAway = true;
  expect(await scrape(metrics)).toEqual(['quorate_keys 4']);
});

test('a gauge that hangs does not block the scrape', async () => {
  jest.useFakeTimers();
  const metrics = new Metrics();
  metrics.readGauges('clusters', 'c', ['state'], () => new Promise(() => undefined));
  metrics.readGauge('keys', 'k', () => 4);
  const answer = scrape(metrics);
  await jest.advanceTimersByTimeAsync(3_000);
  expect(await answer).toEqual(['quorate_keys 4']);
  jest.useRealTimers();
});
