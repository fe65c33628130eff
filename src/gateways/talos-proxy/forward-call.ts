/** Forwards one call to one machine, with backpressure in both directions. */
import { status } from '@grpc/grpc-js';
import {
  constants,
  type ClientHttp2Stream,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2';
import type { GrpcResponse } from './grpc-response';
import type { LinkTokenMask } from './link-token-mask';

const { NGHTTP2_CANCEL, NGHTTP2_FLAG_END_STREAM } = constants;

/** The buffer for a slow client. The 16 KiB default would pause the machine on every frame. */
const HELD_BYTES = 256 * 1024;

/** Drops this hop-by-hop header. Node accepts it from an untrusted machine, but throws when forwarding it. */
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

export function forwardCall(answer: GrpcResponse, machine: ClientHttp2Stream, mask?: LinkTokenMask): void {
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
  machine.on('error', () => undefined); // the close event reports errors
  machine.on('close', () => answer.fail(status.UNAVAILABLE, 'the machine disconnected'));
  client.pipe(machine);
  const leave = (): void => {
    if (trailers === undefined) {
      machine.close(NGHTTP2_CANCEL);
    } else {
      // End without cancelling: servers treat many cancelled streams as an attack and disconnect.
      // Discard what a slow client has not read, or the stream would never close.
      machine.end().resume();
    }
  };
  answer.over.addEventListener('abort', leave);
  if (answer.over.aborted) {
    leave();
  }
}
