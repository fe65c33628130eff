/**
 * Merges responses as apid does, on raw protobuf bytes. Each entry gets its target's name, and a failing machine becomes an
 * error entry without ending the call.
 */
import { BinaryWriter } from '@bufbuild/protobuf/wire';
import { status } from '@grpc/grpc-js';
import { Metadata } from '../../generated/proto/talos/common/common';
import { GrpcFailure } from './grpc-wire';

/** Protobuf field 1, length-delimited: `messages` in a response, `metadata` in a message. */
const FIELD_1 = 0x0a;

/** Go's names for status codes, which clients display. */
const GO_NAMES: Readonly<Record<number, string>> = {
  [status.CANCELLED]: 'Canceled',
  [status.UNKNOWN]: 'Unknown',
  [status.INVALID_ARGUMENT]: 'InvalidArgument',
  [status.DEADLINE_EXCEEDED]: 'DeadlineExceeded',
  [status.NOT_FOUND]: 'NotFound',
  [status.ALREADY_EXISTS]: 'AlreadyExists',
  [status.PERMISSION_DENIED]: 'PermissionDenied',
  [status.RESOURCE_EXHAUSTED]: 'ResourceExhausted',
  [status.FAILED_PRECONDITION]: 'FailedPrecondition',
  [status.ABORTED]: 'Aborted',
  [status.OUT_OF_RANGE]: 'OutOfRange',
  [status.UNIMPLEMENTED]: 'Unimplemented',
  [status.INTERNAL]: 'Internal',
  [status.UNAVAILABLE]: 'Unavailable',
  [status.DATA_LOSS]: 'DataLoss',
  [status.UNAUTHENTICATED]: 'Unauthenticated',
};

const field1 = (content: Buffer): Buffer =>
  Buffer.from(new BinaryWriter().uint32(FIELD_1).bytes(content).finish());

const metadataOf = (hostname: string, failure?: GrpcFailure): Buffer =>
  field1(
    Buffer.from(
      Metadata.encode({
        hostname,
        error:
          failure === undefined
            ? ''
            : `rpc error: code = ${GO_NAMES[failure.code] ?? `Code(${failure.code})`} desc = ${failure.message}`,
        status: failure && { code: failure.code, message: failure.message, details: [] },
      }).finish(),
    ),
  );

/** Appends the hostname. Protobuf merges a repeated field 1 into the earlier one. */
export const nameStreamed = (message: Buffer, hostname: string): Buffer =>
  Buffer.concat([message, metadataOf(hostname)]);

/** Adds the hostname to a response. Throws INTERNAL unless it has exactly one entry in `messages`. */
export function nameEntry(answer: Buffer, hostname: string): Buffer {
  let at = 1;
  let length = 0;
  for (let scale = 1; at < answer.length && at < 6; scale *= 128) {
    const byte = answer[at] ?? 0;
    at += 1;
    length += (byte & 0x7f) * scale;
    if (byte < 0x80) {
      break;
    }
  }
  if (answer[0] !== FIELD_1 || at + length !== answer.length) {
    throw new GrpcFailure(status.INTERNAL, 'the response cannot be merged with others');
  }
  return field1(Buffer.concat([answer.subarray(at), metadataOf(hostname)]));
}

/** A machine's failure is a message in a stream, and an entry in a merged response. */
export const streamedFailure = (hostname: string, failure: GrpcFailure): Buffer =>
  metadataOf(hostname, failure);
export const failureEntry = (hostname: string, failure: GrpcFailure): Buffer =>
  field1(metadataOf(hostname, failure));
