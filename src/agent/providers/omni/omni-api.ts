/** Serves a provider the part of Omni's API that it needs, on a loopback port. Every call must be signed. */
import {
  Server,
  ServerCredentials,
  status,
  type handleServerStreamingCall,
  type handleUnaryCall,
  type Metadata,
  type ServerWritableStream,
} from '@grpc/grpc-js';
import { promisify } from 'node:util';
import { ManagementServiceService, type ManagementServiceServer } from '../../../generated/proto/omni/omni';
import {
  LabelTerm_Operation,
  StateService,
  type LabelTerm,
  type ListRequest,
  type StateServer,
} from '../../../generated/proto/talos/cosi/state';
import type { HttpProxy } from '../../../platform/network/proxy/http-proxy';
import { serveUnary } from '../../../platform/serve-unary';
import { messageOf } from '../../sdk/provider-connection';
import { Refusal } from '../../sdk/refusal';
import { create, destroy, notFound, update } from './provider-writes';
import { registerSchematic } from './register-schematic';
import { isOfKind, type StoredResource } from './resource-kinds';
import type { ResourceStore } from './resource-store';
import type { ServiceAccount } from './service-account';

export interface OmniApi {
  /** The value of OMNI_ENDPOINT. */
  readonly endpoint: string;
  close(): void;
}

interface Call {
  readonly metadata: Metadata;
  getPath(): string;
}

export async function startOmniApi(
  store: ResourceStore,
  account: Pick<ServiceAccount, 'hasSigned'>,
  imageFactory: string,
  proxy?: HttpProxy,
): Promise<OmniApi> {
  const authenticate = (call: Call): void => {
    if (!account.hasSigned(call.getPath(), (name) => String(call.metadata.get(name)[0] ?? ''))) {
      throw new Refusal(status.UNAUTHENTICATED, 'sign the call with OMNI_SERVICE_ACCOUNT_KEY');
    }
  };
  const unary = <Q, R>(answer: (request: Q) => R | Promise<R>): handleUnaryCall<Q, R> =>
    serveUnary((call) => {
      authenticate(call);
      return answer(call.request);
    }, failureOf);
  const stream =
    <Q, R>(answer: (call: ServerWritableStream<Q, R>) => void): handleServerStreamingCall<Q, R> =>
    (call) => {
      try {
        authenticate(call);
        answer(call);
      } catch (error) {
        call.emit('error', failureOf(error));
      }
    };
  const state: StateServer = {
    get: unary((pointer) => {
      const resource = store.get(pointer);
      return resource === undefined ? Promise.reject(notFound(pointer)) : { resource };
    }),
    list: stream((call) => {
      list(store, call.request).forEach((resource) => call.write({ resource }));
      call.end();
    }),
    create: unary(async (q) => ({ resource: await create(store, q.resource, q.options) })),
    update: unary(async (q) => ({ resource: await update(store, q.newResource, q.options) })),
    destroy: unary(async (q) => ({ resource: await destroy(store, q) })),
    watch: stream((call) => {
      const { id, options } = call.request;
      if (id !== undefined || options?.bootstrapContents === true || (options?.labelQuery.length ?? 0) > 0) {
        throw new Refusal(status.UNIMPLEMENTED, 'the bridge can watch only the changes of a whole type');
      }
      // The client blocks until it has a first message.
      call.write({ event: [] });
      call.once(
        'cancelled',
        store.watch(call.request, (event) => call.write({ event: [event] })),
      );
    }),
  };
  const management: ManagementServiceServer = {
    createSchematicFromRaw: unary(async ({ rawSchematic }) => ({
      schematicId: await registerSchematic(imageFactory, rawSchematic.toString(), proxy),
    })),
  };
  const server = new Server();
  server.addService(StateService, state);
  server.addService(ManagementServiceService, management);
  const port = await promisify(server.bindAsync.bind(server))(
    '127.0.0.1:0',
    ServerCredentials.createInsecure(),
  );
  return { endpoint: `grpc://127.0.0.1:${port}`, close: () => server.forceShutdown() };
}

/** The server's status codes mean something else to Omni's client, so a failed write is always UNAVAILABLE. */
const failureOf = (error: unknown): { code: status; details: string } =>
  error instanceof Refusal
    ? { code: error.code, details: error.details }
    : { code: status.UNAVAILABLE, details: messageOf(error) };

function list(store: ResourceStore, { options, ...kind }: ListRequest): StoredResource[] {
  const { labelQuery: queries = [], idQuery } = options ?? {};
  const ids = new RegExp(idQuery?.regexp ?? '');
  return store.find(
    (one) =>
      isOfKind(one, kind) &&
      ids.test(one.id) &&
      (queries.length === 0 || queries.some(({ terms }) => terms.every((term) => matches(term, one.labels)))),
  );
}

function matches({ key, op, value, invert }: LabelTerm, labels: Readonly<Record<string, string>>): boolean {
  const label = labels[key];
  if (op === LabelTerm_Operation.EXISTS) {
    return (label !== undefined) !== invert;
  }
  if (op === LabelTerm_Operation.EQUAL || op === LabelTerm_Operation.IN) {
    return (label !== undefined && value.includes(label)) !== invert;
  }
  throw new Refusal(status.UNIMPLEMENTED, 'the bridge compares labels only for equality');
}
