import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { ControlApiClient } from './control-api-client';

const server = createServer((request) => request.socket.resetAndDestroy());

beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'));
afterAll(() => new Promise((resolve) => server.close(resolve)));

it.each([
  ['a reset connection fails with its error code', 'token', 'ECONNRESET'],
  ['a token with a line break fails without quoting it', 'se\ncret', 'check its URL and the agent token'],
])('%s', async (_title, token, reason) => {
  const client = new ControlApiClient(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, token);
  await expect(client.call('GET', '/', new AbortController().signal)).rejects.toMatchObject({
    code: 'DEPENDENCY',
    retryable: true,
    message: `the simulated cloud cannot be reached (${reason})`,
  });
});
