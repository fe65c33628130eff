/** One call to one machine: bytes pass both ways, at the pace of the slower side. */
import { status } from '@grpc/grpc-js';
import {
  constants,
  type ClientHttp2Stream,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2';
import type { GrpcAnswer } from './grpc-answer';
import type { LinkTokenMask } from './link-token-mask';

const { NGHTTP2_CANCEL, NGHTTP2_FLAG_END_STREAM } = constants;

/** Held for a client that reads slowly. A stream of HTTP/2 would take 16 KiB, and stop the machine for each frame. */
const HELD_BYTES = 256 * 1024;

/** It ends at each hop. Node takes it from a machine, which may run any program, and throws when it is to be sent on. */
const passable = ({ 'http2-settings': _, ...fields }: IncomingHttpHeaders): IncomingHttpHeaders => fields;

function pass(from: ClientHttp2Stream, to: ServerHttp2Stream, mask?: LinkTokenMask): void {
  from.on('data', (chunk: Buffer) => {
    mask?.apply(chunk);
    if (!to.destroyed && !to.writableEnded && !to.write(chunk) && to.writableLength > HELD_BYTES) {
      from.pause();
      to.once('drain', () => from.resume());
    }
  });
}

export function forwardCall(answer: GrpcAnswer, machine: ClientHttp2Stream, mask?: LinkTokenMask): void {
  const client = answer.stream;
  let trailers: IncomingHttpHeaders | undefined;
  let read = false;
  const finish = (): void => {
    if (read && trailers !== undefined) {
      answer.end(trailers);
    }
  };
  machine.on('response', (received, flags) => {
    if (received[':status'] !== 200) {
      answer.fail(status.UNAVAILABLE, `the machine returned HTTP ${received[':status']}`);
      return;
    }
    const headers = passable(received);
    if ((flags & NGHTTP2_FLAG_END_STREAM) !== 0) {
      trailers = headers;
      answer.end(headers);
      return;
    }
    answer.begin(headers);
    pass(machine, client, mask);
  });
  machine.on('trailers', (received: IncomingHttpHeaders) => {
    trailers = passable(received);
    finish();
  });
  machine.on('end', () => {
    read = true;
    finish();
  });
  machine.on('error', () => undefined); // the close that follows says it
  machine.on('close', () => answer.fail(status.UNAVAILABLE, 'the machine disconnected'));
  client.pipe(machine);
  const leave = (): void => {
    if (trailers === undefined) {
      machine.close(NGHTTP2_CANCEL);
    } else {
      // Servers take many cancelled streams for an attack, and hang up.
      machine.end();
    }
  };
  answer.over.addEventListener('abort', leave);
  if (answer.over.aborted) {
    leave();
  }
}
