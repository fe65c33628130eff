import { EventEmitter, once } from 'node:events';
import {
  connect,
  constants,
  createServer,
  type ClientHttp2Session,
  type ClientHttp2Stream,
  type Http2Server,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2';
import type { AddressInfo } from 'node:net';
import { forwardCall } from './forward-call';
import { say, startMalformedMachine } from '../../../test/fakes/malformed-http2-machine';
import { GrpcResponse } from './grpc-response';

const POST = { ':method': 'POST' };

let machine: Http2Server;
let proxy: Http2Server;
let upstream: ClientHttp2Session;
let client: ClientHttp2Session;
/** Emits `stream` for each call that reaches the machine. */
const arrived = new EventEmitter();
/** Emits `closed` when a call that the proxy made has ended. */
const left = new EventEmitter();

const listen = async (onStream: (stream: ServerHttp2Stream) => void): Promise<[Http2Server, string]> => {
  const server = createServer().on('stream', onStream).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return [server, `http://127.0.0.1:${(server.address() as AddressInfo).port}`];
};

beforeAll(async () => {
  let url: string;
  [machine, url] = await listen((stream) =>
    arrived.emit(
      'stream',
      stream.on('error', () => undefined),
    ),
  );
  upstream = connect(url);
  [proxy, url] = await listen((stream) => {
    const call = upstream.request(POST, { endStream: false });
    call.on('close', () => left.emit('closed', call));
    forwardCall(new GrpcResponse(stream), call);
  });
  client = connect(url);
});
afterAll(() => {
  client.destroy();
  upstream.destroy();
  proxy.close();
  machine.close();
});

test('a completed call ends without an HTTP/2 reset error', async () => {
  const call = client.request(POST).resume();
  call.end('request');
  const [stream] = (await once(arrived, 'stream')) as [ServerHttp2Stream];
  stream.respond({ ':status': 200 }, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
  stream.resume().on('end', () => stream.end('answer'));
  const [ended] = (await once(left, 'closed')) as [ClientHttp2Stream];
  expect(ended.rstCode).toBe(constants.NGHTTP2_NO_ERROR);
});

test("a client's cancellation is forwarded to the machine", async () => {
  const call = client.request(POST);
  call.end();
  const [stream] = (await once(arrived, 'stream')) as [ServerHttp2Stream];
  stream.respond({ ':status': 200 });
  stream.write('hello');
  await once(call, 'data');
  const aborted = new Promise((resolve) => stream.once('close', resolve));
  call.close(constants.NGHTTP2_CANCEL);
  await aborted;
  expect(stream.rstCode).toBe(constants.NGHTTP2_CANCEL);
});

test('a client disconnect cancels the call even while the machine accepts no data', async () => {
  const full = createServer({ settings: { initialWindowSize: 0 } }).listen(0, '127.0.0.1');
  await once(full, 'listening');
  const toMachine = connect(`http://127.0.0.1:${(full.address() as AddressInfo).port}`);
  const [server, url] = await listen((stream) =>
    forwardCall(new GrpcResponse(stream), toMachine.request(POST, { endStream: false })),
  );
  const caller = connect(url);
  const call = caller.request(POST).on('error', () => undefined);
  call.write(Buffer.alloc(40_000));
  const [stream] = (await once(full, 'stream')) as [ServerHttp2Stream];
  const closed = new Promise((resolve) => stream.on('error', () => undefined).once('close', resolve));
  // Closing with NO_ERROR leaves the proxy's stream open while part of the request is unread.
  call.close(constants.NGHTTP2_NO_ERROR);
  await closed;
  expect(stream.rstCode).toBe(constants.NGHTTP2_CANCEL);
  caller.destroy();
  toMachine.destroy();
  server.close();
  full.close();
});

test.each([
  {
    name: 'a hop-by-hop header',
    answer: [say.headers({ ':status': '200', 'http2-settings': 'x' }), say.trailers({ 'grpc-status': '0' })],
    status: '0',
  },
  {
    name: 'a hop-by-hop trailer',
    answer: [say.headers({ ':status': '200' }), say.trailers({ 'grpc-status': '0', 'http2-settings': 'x' })],
    status: '0',
  },
  {
    name: 'a trailers-only response with a hop-by-hop header',
    answer: [say.trailers({ ':status': '200', 'grpc-status': '5', 'http2-settings': 'x' })],
    status: '5',
  },
  { name: 'an invalid HTTP status', answer: [say.headers({ ':status': '999' })], status: '14' },
])('a machine that sends $name still gives the client a gRPC status', async ({ answer, status }) => {
  const foul = await startMalformedMachine(answer);
  const toMachine = connect(foul.url);
  const [server, url] = await listen((stream) =>
    forwardCall(new GrpcResponse(stream), toMachine.request(POST, { endStream: false })),
  );
  const caller = connect(url);
  const call = caller.request(POST).resume();
  const told = new Promise<unknown>((resolve) => {
    for (const event of ['response', 'trailers']) {
      call.on(
        event,
        (fields: IncomingHttpHeaders) => fields['grpc-status'] && resolve(fields['grpc-status']),
      );
    }
  });
  call.end();
  expect(await told).toBe(status);
  caller.destroy();
  toMachine.destroy();
  server.close();
  foul.server.close();
});

test('a slow client that leaves after the machine has sent everything frees the call to the machine', async () => {
  const toMachine = connect(`http://127.0.0.1:${(machine.address() as AddressInfo).port}`, {
    settings: { initialWindowSize: 1024 * 1024 },
  });
  const forwarded = toMachine.request(POST, { endStream: false });
  const [server, url] = await listen((stream) => forwardCall(new GrpcResponse(stream), forwarded));
  const caller = connect(url);
  const call = caller.request(POST).on('error', () => undefined);
  call.end();
  const [stream] = (await once(arrived, 'stream')) as [ServerHttp2Stream];
  await once(stream.resume(), 'end');
  stream.respond({ ':status': 200 }, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
  stream.end(Buffer.alloc(900 * 1024));
  await once(forwarded, 'trailers');
  expect(forwarded.isPaused()).toBe(true);
  call.close(constants.NGHTTP2_CANCEL);
  await new Promise((resolve) => forwarded.once('close', resolve));
  caller.destroy();
  toMachine.destroy();
  server.close();
});
