/** Sends one call to several machines and merges the responses. */
import { status } from '@grpc/grpc-js';
import { constants, type ClientHttp2Stream, type IncomingHttpHeaders } from 'node:http2';
import { readAtMost } from '../../platform/plumbing/read-at-most';
import type { GrpcResponse } from './grpc-response';
import { failureIn, frameOf, GrpcFailure, readMessages, statusTrailers } from './grpc-wire';
import { failureEntry, nameEntry, nameStreamed, streamedFailure } from './merge-answers';
import type { LinkTokenMask } from './link-token-mask';

/** Talos's own message size limit, in both directions. */
const LONGEST_ANSWER = 32 * 1024 * 1024;
/** The response buffer limit, shared by up to a hundred machines that respond at once. */
interface Room {
  left: number;
}

const LONGEST_REQUEST = 1024 * 1024;

interface Target {
  readonly name: string;
  readonly open: () => Promise<ClientHttp2Stream>;
  readonly mask?: LinkTokenMask | undefined;
}

export interface SeveralCalls {
  readonly answer: GrpcResponse;
  readonly streams: boolean;
  readonly targets: readonly Target[];
}

export async function callSeveral({ answer, streams, targets }: SeveralCalls): Promise<void> {
  const request = await readAtMost(answer.stream.iterator({ destroyOnReturn: false }), LONGEST_REQUEST);
  if (request === undefined) {
    throw new GrpcFailure(status.RESOURCE_EXHAUSTED, 'the request is too large for several machines');
  }
  const room: Room = { left: LONGEST_ANSWER };
  if (streams) {
    answer.begin();
    await Promise.all(
      targets.map(async ({ name, ...target }) => {
        try {
          for await (const message of call(answer, target, request, room)) {
            await answer.write(frameOf(nameStreamed(message, name)));
            room.left += frameOf(message).length;
          }
        } catch (error) {
          if (!answer.over.aborted) {
            await answer.write(frameOf(streamedFailure(name, failureOf(error))));
          }
        }
      }),
    );
  } else {
    const entries: Buffer[] = [];
    await Promise.all(
      targets.map(async ({ name, ...target }) => {
        try {
          for await (const message of call(answer, target, request, room)) {
            entries.push(nameEntry(message, name));
          }
        } catch (error) {
          entries.push(failureEntry(name, failureOf(error)));
        }
      }),
    );
    await answer.write(frameOf(Buffer.concat(entries)));
  }
  answer.end(statusTrailers(status.OK));
}

/** Yields one machine's messages. Throws if the final status is not OK, or once the client has left. */
async function* call(
  answer: GrpcResponse,
  { open, mask }: Omit<Target, 'name'>,
  request: Buffer,
  room: Room,
): AsyncGenerator<Buffer> {
  const machine = await open();
  machine.on('error', () => undefined); // the close event reports errors
  const cancel = (): void => machine.close(constants.NGHTTP2_CANCEL);
  if (answer.over.aborted) {
    // The client has left: cancel, or an endless stream would stay open.
    cancel();
    return;
  }
  answer.over.addEventListener('abort', cancel);
  const ended = new Promise<GrpcFailure | undefined>((resolve) => {
    machine.on('response', (headers) => {
      if (headers['grpc-status'] !== undefined) {
        resolve(failureIn(headers));
      }
    });
    machine.on('trailers', (trailers: IncomingHttpHeaders) => resolve(failureIn(trailers)));
    machine.on('close', () => resolve(new GrpcFailure(status.UNAVAILABLE, 'the machine disconnected')));
  });
  machine.end(request);
  try {
    const body = within(room, machine as AsyncIterable<Buffer>, mask);
    for await (const message of readMessages(body, LONGEST_ANSWER)) {
      answer.over.throwIfAborted();
      yield message;
    }
    const failure = await ended;
    if (failure !== undefined) {
      throw failure;
    }
  } catch (error) {
    cancel();
    throw error;
  } finally {
    answer.over.removeEventListener('abort', cancel);
  }
}

async function* within(
  room: Room,
  body: AsyncIterable<Buffer>,
  mask?: LinkTokenMask,
): AsyncGenerator<Buffer> {
  for await (const part of body) {
    room.left -= part.length;
    if (room.left < 0) {
      const message = `the combined response exceeds ${LONGEST_ANSWER} bytes: target fewer machines`;
      throw new GrpcFailure(status.RESOURCE_EXHAUSTED, message);
    }
    mask?.apply(part);
    yield part;
  }
}

const failureOf = (error: unknown): GrpcFailure =>
  error instanceof GrpcFailure ? error : new GrpcFailure(status.UNAVAILABLE, 'the machine is unreachable');
