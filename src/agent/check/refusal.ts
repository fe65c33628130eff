import type { status } from '@grpc/grpc-js';

/** A gRPC error of the in-memory server. */
export class Refusal extends Error {
  constructor(
    readonly code: status,
    readonly details: string,
  ) {
    super(details);
  }
}
