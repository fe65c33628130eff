/** gRPC framing, statuses and deadlines on raw HTTP/2. Messages are not decoded, so any method works. */
import { status } from '@grpc/grpc-js';
import type { IncomingHttpHeaders, OutgoingHttpHeaders } from 'node:http2';

export class GrpcFailure extends Error {
  constructor(
    readonly code: number,
    details: string,
  ) {
    super(details);
  }
}

const PREFIX = 5;

export function frameOf(message: Buffer): Buffer {
  const prefix = Buffer.alloc(PREFIX);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}

/** Yields a body's gRPC messages. Throws RESOURCE_EXHAUSTED if one exceeds `limit`. */
export async function* readMessages(body: AsyncIterable<Buffer>, limit: number): AsyncGenerator<Buffer> {
  let buffer: Buffer = Buffer.alloc(0);
  let start = 0;
  let end = 0;
  for await (const part of body) {
    if (start === end) {
      buffer = part;
      start = 0;
      end = part.length;
    } else {
      // Copy into a buffer that doubles. A list of tiny parts would take many times the memory of their bytes.
      if (end + part.length > buffer.length) {
        const unread = buffer.subarray(start, end);
        buffer = Buffer.concat([unread], 2 * unread.length + part.length);
        start = 0;
        end = unread.length;
      }
      end += part.copy(buffer, end);
    }
    while (end - start >= PREFIX) {
      const length = buffer.readUInt32BE(start + 1);
      if (length > limit) {
        throw new GrpcFailure(status.RESOURCE_EXHAUSTED, `the message exceeds ${limit} bytes`);
      }
      if (buffer[start] !== 0) {
        throw new GrpcFailure(status.INTERNAL, 'unexpected compressed message');
      }
      if (end - start < PREFIX + length) {
        break;
      }
      start += PREFIX + length;
      yield buffer.subarray(start - length, start);
    }
  }
  if (start < end) {
    throw new GrpcFailure(status.INTERNAL, 'the message is truncated');
  }
}

/** Percent-encodes each byte that is not printable ASCII. */
const encoded = (text: string): string =>
  text.replace(/[^ -$&-~]/gu, (character) =>
    [...Buffer.from(character)]
      .map((byte) => `%${byte.toString(16).padStart(2, '0').toUpperCase()}`)
      .join(''),
  );

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

export const statusTrailers = (code: number, details = ''): OutgoingHttpHeaders => ({
  'grpc-status': String(code),
  ...(details === '' ? {} : { 'grpc-message': encoded(details) }),
});

/** Returns undefined if the gRPC status is OK. */
export function failureIn(trailers: IncomingHttpHeaders): GrpcFailure | undefined {
  const code = Number(trailers['grpc-status'] ?? status.UNKNOWN);
  return code === 0 ? undefined : new GrpcFailure(code, decoded(String(trailers['grpc-message'] ?? '')));
}

const UNITS_MS: Readonly<Record<string, number>> = {
  H: 3_600_000,
  M: 60_000,
  S: 1000,
  m: 1,
  u: 1e-3,
  n: 1e-6,
};
/** The maximum timer delay. Longer timeouts are treated as none. */
const LONGEST_MS = 2 ** 31 - 1;

/** Converts a `grpc-timeout` header to milliseconds. */
export function timeoutOf(header: string | undefined): number | undefined {
  const [, value, unit = ''] = /^(\d{1,8})([HMSmun])$/.exec(header ?? '') ?? [];
  return value === undefined ? undefined : Math.min(Number(value) * (UNITS_MS[unit] ?? 1), LONGEST_MS);
}
