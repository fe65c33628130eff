import { Metadata, status, type handleUnaryCall, type ServiceError } from '@grpc/grpc-js';
import { nameUnwritableDatabase } from '../platform/unwritable-database';
import { DomainError, type ErrorKind } from '../domain/shared/errors';
import { serveUnary, type UnaryWork } from '../platform/serve-unary';

const STATUS: Readonly<Record<ErrorKind, status>> = {
  invalid: status.INVALID_ARGUMENT,
  unauthenticated: status.UNAUTHENTICATED,
  forbidden: status.PERMISSION_DENIED,
  'not-found': status.NOT_FOUND,
  'already-exists': status.ALREADY_EXISTS,
  stale: status.ABORTED,
  refused: status.FAILED_PRECONDITION,
  limited: status.RESOURCE_EXHAUSTED,
  unavailable: status.UNAVAILABLE,
};

/** The message is percent-encoded in a header, and clients limit headers to 8 KiB. */
const MAX_FAULTS = 8;
const MAX_FAULT_LENGTH = 250;

/** Unexpected errors are returned without details. */
export function toServiceError(thrown: unknown): ServiceError {
  const error = nameUnwritableDatabase(thrown);
  const [code, details] =
    error instanceof DomainError
      ? [STATUS[error.kind], describe(error)]
      : [status.INTERNAL, 'internal error'];
  const metadata = new Metadata();
  if (error instanceof DomainError) {
    metadata.set('quorate-code', error.code);
  }
  return Object.assign(new Error(details), { name: 'ServiceError', code, details, metadata });
}

/** A gateway's handler. `onFault` gets each unexpected error, because the client is not told its details. */
export function unaryHandler<Request, Response>(
  onFault: (error: unknown, path: string) => void,
  work: UnaryWork<Request, Response>,
): handleUnaryCall<Request, Response> {
  return serveUnary(work, (error, call) => {
    if (!(error instanceof DomainError)) {
      onFault(error, call.getPath());
    }
    return toServiceError(error);
  });
}

function describe({ message, violations }: DomainError): string {
  const faults = violations
    .slice(0, MAX_FAULTS)
    .map(({ path, reason, remedy }) => `${path}: ${reason} ${remedy}`.slice(0, MAX_FAULT_LENGTH));
  const more = violations.length - faults.length;
  return [message, ...faults, ...(more > 0 ? [`and ${more} more`] : [])].join('\n');
}
