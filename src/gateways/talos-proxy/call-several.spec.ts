import { once } from 'node:events';
import {
  connect,
  constants,
  createServer,
  type ClientHttp2Session,
  type ClientHttp2Stream,
  type Http2Server,
  type ServerHttp2Stream,
} from 'node:http2';
import type { AddressInfo } from 'node:net';
import { callSeveral } from './call-several';
import { say, startMalformedMachine } from '../../../test/fakes/malformed-http2-machine';
import { GrpcResponse } from './grpc-response';
import { frameOf, readMessages, statusTrailers } from './grpc-wire';
import { nameStreamed } from './merge-answers';

const POST = { ':method': 'POST' };
const MIB = 1024 * 1024;
const closers: (() => void)[] = [];
afterAll(() => closers.forEach((close) => close()));

async function serve(onStream: (stream: ServerHttp2Stream) => void): Promise<ClientHttp2Session> {
  const server: Http2Server = createServer().on('stream', onStream).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const session = connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  closers.push(
    () => session.destroy(),
    () => server.close(),
  );
  return session;
}

test('a call that reaches its machine after the client has left is closed', async () => {
  const machine = await serve((stream) => {
    stream.on('error', () => undefined).respond({ ':status': 200 });
    stream.write(frameOf(Buffer.from('a log that never ends')));
  });
  let reached: (stream: ClientHttp2Stream) => void;
  let asked: () => void;
  const isAsked = new Promise<void>((resolve) => (asked = resolve));
  const open = (): Promise<ClientHttp2Stream> => {
    asked();
    return new Promise((resolve) => (reached = resolve));
  };
  let isOver = Promise.resolve();
  const proxy = await serve((stream) => {
    isOver = callSeveral({ answer: new GrpcResponse(stream), streams: true, targets: [{ name: 'a', open }] });
    stream.once('close', () => reached(machine.request(POST, { endStream: false })));
  });
  const call = proxy.request(POST).on('error', () => undefined);
  call.end();
  await isAsked;
  call.close();
  await new Promise((resolve) => call.once('close', resolve));
  await isOver;
});

test('the merged response of several machines is limited in total size', async () => {
  const answers = (stream: ServerHttp2Stream): void => {
    stream.respond({ ':status': 200 }, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers(statusTrailers(0)));
    // One entry of the `messages` field: protobuf field 1, with a length that takes four bytes.
    const length = 12 * MIB;
    const head = [0x0a, ...[0, 7, 14].map((shift) => ((length >> shift) & 0x7f) | 0x80), length >> 21];
    stream
      .on('error', () => undefined)
      .end(frameOf(Buffer.concat([Buffer.from(head), Buffer.alloc(length)])));
  };
  const targets = await Promise.all(
    ['a', 'b', 'c', 'd'].map(async (name) => {
      const machine = await serve(answers);
      return { name, open: () => Promise.resolve(machine.request(POST, { endStream: false })) };
    }),
  );
  const proxy = await serve(
    (stream) => void callSeveral({ answer: new GrpcResponse(stream), streams: false, targets }),
  );
  const call = proxy.request(POST);
  call.end();
  const parts: Buffer[] = [];
  for await (const part of call as AsyncIterable<Buffer>) {
    parts.push(part);
  }
  const answer = Buffer.concat(parts);
  expect(answer.length).toBeLessThan(32 * MIB);
  expect(answer.includes('target fewer machines')).toBe(true);
});

test('a machine that resets its stream after responding does not crash the proxy', async () => {
  const said = frameOf(Buffer.from([0x0a, 0]));
  const foul = await startMalformedMachine([
    say.headers({ ':status': '200' }),
    say.data(said),
    say.trailers({ 'grpc-status': '0' }),
    say.reset(constants.NGHTTP2_INTERNAL_ERROR),
  ]);
  const session = connect(foul.url);
  const machine = session.request(POST, { endStream: false });
  const isOver = new Promise((resolve) => machine.once('close', resolve));
  const targets = [{ name: 'a', open: () => Promise.resolve(machine) }];
  const proxy = await serve(
    (stream) => void callSeveral({ answer: new GrpcResponse(stream), streams: false, targets }),
  );
  const call = proxy.request(POST).resume();
  call.end(Buffer.alloc(1000));
  await new Promise((resolve) => call.once('close', resolve));
  await isOver;
  session.destroy();
  foul.server.close();
});

/** Streams from one machine that sends `body` in one write and then stays open. */
async function streamFrom(body: Buffer) {
  const calls: Promise<unknown>[] = [];
  const machine = await serve((stream) => {
    calls.push(new Promise((resolve) => stream.once('close', resolve)));
    stream.on('error', () => undefined).respond({ ':status': 200 });
    stream.resume().write(body);
  });
  const targets = [{ name: 'a', open: () => Promise.resolve(machine.request(POST, { endStream: false })) }];
  const answers: GrpcResponse[] = [];
  const proxy = await serve((stream) => {
    const answer = new GrpcResponse(stream);
    answers.push(answer);
    calls.push(callSeveral({ answer, streams: true, targets }));
  });
  const call = proxy.request(POST).on('error', () => undefined);
  call.end();
  return { call, answers, ended: () => Promise.all(calls) };
}

test('a chunk with three log lines is passed on as three messages', async () => {
  const lines = ['first', 'second', 'third'].map((line) => Buffer.from(line));
  const { call, ended } = await streamFrom(Buffer.concat(lines.map(frameOf)));
  const received: Buffer[] = [];
  for await (const message of readMessages(call as AsyncIterable<Buffer>, MIB)) {
    if (received.push(message) === lines.length) {
      break;
    }
  }
  expect(received).toEqual(lines.map((line) => nameStreamed(line, 'a')));
  await ended();
});

test('when the client leaves a long log, the call to the machine ends and nothing more is written', async () => {
  const line = frameOf(Buffer.alloc(20));
  const { call, answers, ended } = await streamFrom(Buffer.concat(Array<Buffer>(100_000).fill(line)));
  await once(call, 'response');
  const [answer] = answers as [GrpcResponse];
  const write = jest.spyOn(answer, 'write');
  answer.over.addEventListener('abort', () => write.mockClear());
  await once(call, 'readable');
  call.close(constants.NGHTTP2_CANCEL);
  await ended();
  expect(write).not.toHaveBeenCalled();
});
