import { checkUrlPort, isBlockedPort } from './blocked-ports';

/** Takes the place of the network, so that no connection is opened. */
const dispatcher = {
  dispatch(): never {
    throw new Error('dispatched');
  },
} as unknown as NonNullable<RequestInit['dispatcher']>;

const outcomeOf = (port: number): Promise<unknown> =>
  fetch(`http://127.0.0.1:${port}/`, { dispatcher }).catch(
    (error: unknown) => (error as { cause: Error }).cause.message,
  );

test("up to port 11000, the blocked ports are exactly those that this Node's fetch refuses", async () => {
  const differing: [number, unknown][] = [];
  for (let port = 1; port <= 11_000; port += 1) {
    const outcome = await outcomeOf(port);
    if (outcome !== (isBlockedPort(port) ? 'bad port' : 'dispatched')) {
      differing.push([port, outcome]);
    }
  }
  expect(differing).toEqual([]);
});

test('a URL with a blocked port is reported with its setting, and without its other parts', () => {
  expect(checkUrlPort('PUBLIC_URL', 'https://user:secret@[::1]:6679/path')).toBe(
    "PUBLIC_URL names port 6679, which browsers and Node's fetch refuse to connect to; use another port",
  );
});

test.each([undefined, '', 'off', 'https://a.test', 'http://a.test:80', 'http://a.test:10081/10080'])(
  'the value %j has no blocked port',
  (url) => {
    expect(checkUrlPort('PUBLIC_URL', url)).toBeUndefined();
  },
);
