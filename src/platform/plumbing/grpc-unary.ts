import { Metadata, type Client, type MethodDefinition } from '@grpc/grpc-js';

export type UnaryMethod<Req, Res> = Pick<
  MethodDefinition<Req, Res>,
  'path' | 'requestSerialize' | 'responseDeserialize'
>;

/** Rejects with gRPC's ServiceError: DEADLINE_EXCEEDED at `deadline` (Unix milliseconds), or CANCELLED when `signal` aborts. */
export function unary<Req, Res>(
  client: Client,
  { path, requestSerialize, responseDeserialize }: UnaryMethod<Req, Res>,
  request: Req,
  deadline: number,
  { signal, metadata = new Metadata() }: { readonly signal?: AbortSignal; readonly metadata?: Metadata } = {},
): Promise<Res> {
  return new Promise((resolve, reject) => {
    const cancel = (): void => call.cancel();
    const done = (error: Error | null, response?: Res): void => {
      signal?.removeEventListener('abort', cancel);
      return error === null ? resolve(response as Res) : reject(error);
    };
    const call = client.makeUnaryRequest(
      path,
      requestSerialize,
      responseDeserialize,
      request,
      metadata,
      { deadline },
      done,
    );
    signal?.addEventListener('abort', cancel);
  });
}
