/** Wraps every call with fault injection, authorization and gRPC error mapping. */
import {
  status,
  type sendUnaryData,
  type ServerReadableStream,
  type ServerUnaryCall,
  type ServerWritableStream,
} from '@grpc/grpc-js';
import { EtcdMembershipError } from '../../etcd/etcd-engine';
import { EtcdUnavailableError } from '../../etcd/etcd-store';
import { authorizeCall, callerOf, type Caller } from './authorize-call';
import type { Machine } from '../machine-environment';
import { TalosError } from './talos-error';

const DEFAULT_DELAY_MS = 3_000;

type Call = Pick<ServerUnaryCall<unknown, unknown>, 'metadata' | 'getPeer'>;

/** Authorizes a call and returns its caller. Never resolves if the machine has the `hang` fault. */
async function admit(machine: Machine, method: string, call: Call): Promise<Caller> {
  const { fault } = machine;
  if (fault.kind === 'hang') {
    await new Promise(() => undefined);
  }
  if (fault.kind === 'slow') {
    await new Promise((resolve) => setTimeout(resolve, fault.delayMs ?? DEFAULT_DELAY_MS));
  }
  const caller: Caller =
    machine.config === undefined
      ? { kind: 'maintenance', viaLink: machine.link !== undefined }
      : callerOf(machine.apid.certificateOf(call.getPeer()), call.metadata);
  authorizeCall(caller, method, machine.talosMinor);
  return caller;
}

export function unary<Request, Response>(
  machine: Machine,
  method: string,
  answer: (request: Request, caller: Caller) => Promise<Response> | Response,
): (call: ServerUnaryCall<Request, Response>, callback: sendUnaryData<Response>) => void {
  return (call, callback) => {
    admit(machine, method, call)
      .then((caller) => answer(call.request, caller))
      .then(
        (response) => callback(null, response),
        (error: unknown) => callback(asStatus(error)),
      );
  };
}

export function serverStream<Request, Response>(
  machine: Machine,
  method: string,
  answer: (
    request: Request,
    caller: Caller,
    gone: AbortSignal,
  ) => Promise<Iterable<Response> | AsyncIterable<Response>>,
): (call: ServerWritableStream<Request, Response>) => void {
  return (call) => {
    const gone = new AbortController();
    call.once('cancelled', () => gone.abort());
    admit(machine, method, call)
      .then((caller) => answer(call.request, caller, gone.signal))
      .then((responses) => writeAll(call, responses))
      .catch((error: unknown) => call.emit('error', asStatus(error)));
  };
}

/** Writes with backpressure until the caller disconnects. */
async function writeAll<Response>(
  call: ServerWritableStream<unknown, Response>,
  responses: Iterable<Response> | AsyncIterable<Response>,
): Promise<void> {
  const left = new Promise<void>((resolve) => call.once('cancelled', resolve));
  for await (const response of responses) {
    if (!call.write(response)) {
      await Promise.race([left, new Promise((resolve) => call.once('drain', resolve))]);
    }
    if (call.cancelled) {
      return;
    }
  }
  call.end();
}

export function clientStream<Request, Response>(
  machine: Machine,
  method: string,
  answer: (requests: AsyncIterable<Request>) => Promise<Response>,
): (call: ServerReadableStream<Request, Response>, callback: sendUnaryData<Response>) => void {
  return (call, callback) => {
    admit(machine, method, call)
      .then(() => answer(call))
      .then(
        (response) => callback(null, response),
        (error: unknown) => callback(asStatus(error)),
      );
  };
}

function asStatus(error: unknown): { code: status; details: string } {
  if (error instanceof TalosError) {
    return { code: error.code, details: error.message };
  }
  if (error instanceof EtcdUnavailableError) {
    return { code: status.UNAVAILABLE, details: error.message };
  }
  if (error instanceof EtcdMembershipError) {
    const codes: Partial<Record<EtcdMembershipError['problem'], status>> = {
      'not-found': status.NOT_FOUND,
      unavailable: status.UNAVAILABLE,
    };
    return { code: codes[error.problem] ?? status.FAILED_PRECONDITION, details: error.message };
  }
  return { code: status.INTERNAL, details: error instanceof Error ? error.message : String(error) };
}
