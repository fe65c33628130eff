import { status, type ServiceError } from '@grpc/grpc-js';
import { DomainError } from '../../../domain/shared/errors';

export function isServiceError(error: unknown): error is ServiceError {
  return error instanceof Error && typeof (error as Partial<ServiceError>).code === 'number';
}

/** Whether the machine failed to respond, as opposed to rejecting the call. */
export function isTransportFailure(error: unknown): boolean {
  return (
    isServiceError(error) &&
    [status.UNAVAILABLE, status.DEADLINE_EXCEEDED, status.CANCELLED].includes(error.code)
  );
}

/** Talos's error message. Config errors may quote secrets. */
export const messageOf = (error: unknown): string => (isServiceError(error) ? error.details : String(error));

export function commandFailure(error: unknown): DomainError {
  if (error instanceof DomainError) {
    return error;
  }
  const busy =
    isServiceError(error) &&
    [status.FAILED_PRECONDITION, status.ABORTED, status.RESOURCE_EXHAUSTED].includes(error.code);
  if (busy || isTransportFailure(error)) {
    const message = `the machine is ${busy ? 'busy' : 'unreachable'}: ${messageOf(error)}`;
    return new DomainError('unavailable', busy ? 'MACHINE_BUSY' : 'MACHINE_UNREACHABLE', message, {
      cause: error,
    });
  }
  return new DomainError('refused', 'MACHINE_REFUSED', `the machine rejected the call: ${messageOf(error)}`, {
    cause: error,
  });
}
