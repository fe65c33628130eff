import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { joinSockets } from './join-sockets';

const HELD = { highWaterMark: 256 * 1024 };

/** Opens a TCP connection and returns both of its sockets. */
async function pair(): Promise<[Socket, Socket]> {
  const server = createServer(HELD).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const arrived = once(server, 'connection') as Promise<[Socket]>;
  const dialed = connect({ ...HELD, host: '127.0.0.1', port: (server.address() as AddressInfo).port });
  const [accepted] = await arrived;
  server.close();
  return [dialed, accepted];
}

test('a slow client receives all data that the machine sent before it closed', async () => {
  const [client, front] = await pair();
  const [behind, machine] = await pair();
  joinSockets(front, behind);
  const piece = Buffer.alloc(64 * 1024);
  let sent = 0;
  // Write until the kernel's buffer towards the client is full.
  while (front.writableLength === 0) {
    machine.write(piece);
    sent += piece.length;
    while (behind.bytesRead < sent) {
      await new Promise((resolve) => setImmediate(resolve));
    }
  }
  machine.end();
  await new Promise((resolve) => behind.once('close', resolve));
  client.write('a window update');
  let received = 0;
  for await (const part of client as AsyncIterable<Buffer>) {
    received += part.length;
  }
  expect(received).toBe(sent);
});
