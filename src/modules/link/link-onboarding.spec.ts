import { LinkOnboarding } from './link-onboarding';

afterEach(() => jest.useRealTimers());

test.each([
  [30, 0],
  [70, 1],
])('a new machine whose Talos API is closed for %i seconds causes %i warnings', async (seconds, warnings) => {
  jest.useFakeTimers();
  const peer = { publicKey: 'key', tenantId: 'tenant', removal: null, identified: false };
  let reported = 0;
  const onboarding = new LinkOnboarding({
    keys: { token: () => 'identity' },
    peers: { all: () => [peer], stateOf: () => 'Joining' },
    machines: { writeIdentity: () => Promise.reject(new Error('connection refused')) },
    onFailure: () => (reported += 1),
  } as unknown as ConstructorParameters<typeof LinkOnboarding>[0]);
  for (let second = 0; second < seconds; second += 1) {
    await onboarding.run();
    jest.advanceTimersByTime(1_000);
  }
  expect(reported).toBe(warnings);
});
