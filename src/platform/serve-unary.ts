import type { handleUnaryCall, ServerUnaryCall, StatusObject } from '@grpc/grpc-js';

export type UnaryWork<Request, Response> = (
  call: ServerUnaryCall<Request, Response>,
) => Response | Promise<Response>;

/** Makes a gRPC handler of `work`. If it throws or rejects, the client gets the status that `statusOf` returns. */
export function serveUnary<Request, Response>(
  work: UnaryWork<Request, Response>,
  statusOf: (error: unknown, call: ServerUnaryCall<Request, Response>) => Partial<StatusObject>,
): handleUnaryCall<Request, Response> {
  return (call, respond) => {
    const answer = async (): Promise<Response> => work(call);
    answer().then(
      (response) => respond(null, response),
      (error: unknown) => respond(statusOf(error, call)),
    );
  };
}
