import { DomainError } from '../../domain/shared/errors';
import type { GrpcResponse } from './grpc-response';
import { OpenCalls, type OpenCall } from './open-calls';

/** A call that stays open until `end` is called. */
function call(): OpenCall & { readonly end: () => void } {
  const over = new AbortController();
  const answer = { over: over.signal } as unknown as GrpcResponse;
  const credential = { kind: 'token', token: 't', cluster: 'c' } as const;
  return { credential, tokenId: 'id', answer, end: () => over.abort() };
}

test('the call limit applies per tenant, and a finished call frees a slot', () => {
  const calls = new OpenCalls({ perTenant: 2, confirm: () => Promise.resolve(), refuse: () => undefined });
  const enter = (tenant: string): (() => void) | string => {
    const one = call();
    try {
      calls.enter(one, tenant, undefined);
      return one.end;
    } catch (error) {
      return (error as DomainError).code;
    }
  };
  const first = enter('acme');
  enter('acme');
  expect(enter('acme')).toBe('TALOS_CALL_LIMIT');
  expect(enter('globex')).toBeInstanceOf(Function);
  (first as () => void)();
  expect(enter('acme')).toBeInstanceOf(Function);
  expect(enter('acme')).toBe('TALOS_CALL_LIMIT');
});
