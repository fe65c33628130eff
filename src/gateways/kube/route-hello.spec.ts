import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { connect } from 'node:tls';
import { receiveHello, upstreamsFor } from './route-hello';

const API_SERVERS = ['192.0.2.1:6443', '[2001:db8::1]:6443'];

async function helloWith(ALPNProtocols: string[]): Promise<Buffer> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  connect({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, ALPNProtocols }).on(
    'error',
    () => undefined,
  );
  const [client] = (await once(server, 'connection')) as [Socket];
  const hello = await receiveHello(client, 60_000);
  client.destroy();
  server.close();
  return hello ?? Promise.reject(new Error('no ClientHello'));
}

test.each([
  [
    ['konnectivity', 'h2'],
    ['192.0.2.1:8132', '[2001:db8::1]:8132'],
  ],
  [['h2', 'http/1.1'], API_SERVERS],
  [[], API_SERVERS],
])('a client that offers %j is routed to %j', async (protocols, upstreams) => {
  expect(upstreamsFor(await helloWith(protocols), API_SERVERS)).toEqual(upstreams);
});

test('a truncated ClientHello is left to the API server', async () => {
  const hello = await helloWith(['konnectivity']);
  for (let length = 0; length < hello.length; length++) {
    expect(upstreamsFor(hello.subarray(0, length), API_SERVERS)).toBe(API_SERVERS);
  }
});
