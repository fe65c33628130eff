import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { GatewayClient } from './gateway-client';

const socketPath = path.join(tmpdir(), `etcd-gateway-${process.pid}.sock`);
let answer: ServerResponse;
const etcd = createServer((_, response) => (answer = response).write('{"part":1}\n'));
beforeAll(() => once(etcd.listen(socketPath), 'listening'));
afterAll(() => etcd.close().closeAllConnections());

const openStream = (): AsyncIterator<unknown> =>
  new GatewayClient(socketPath).messages('/v3/maintenance/snapshot', {})[Symbol.asyncIterator]();

test('messages closes its connection when the reader stops early', async () => {
  const stream = openStream();
  expect((await stream.next()).value).toEqual({ part: 1 });
  await Promise.all([new Promise((resolve) => answer.once('close', resolve)), stream.return?.()]);
});

test('messages rejects when etcd goes away in the middle of a stream', async () => {
  const stream = openStream();
  await stream.next();
  answer.destroy();
  await expect(stream.next()).rejects.toMatchObject({ code: 'ECONNRESET' });
});
