/** A machine's Talos API in this process, for specs: real TLS, real gRPC, answers as told. */
import {
  Server,
  ServerCredentials,
  status,
  type ServerUnaryCall,
  type ServerWritableStream,
  type sendUnaryData,
} from '@grpc/grpc-js';
import type { CertificateAndKey } from '../../src/domain/machine-config/secrets/secrets-bundle';
import { Metadata, StateService } from '../../src/generated/proto/talos/cosi/state';
import {
  ImageServiceService,
  LifecycleServiceService,
} from '../../src/generated/proto/talos/machine/lifecycle';
import { MachineServiceService } from '../../src/generated/proto/talos/machine/machine';
import { CertificateAuthority } from '../../src/infrastructure/pki/certificate-authority';
import { toStandardLabel } from '../../src/infrastructure/pki/pem-labels';

const HOUR = 3_600_000;

/** A gRPC status instead of an answer. */
export class Refusal {
  constructor(
    readonly code: status,
    readonly details: string,
  ) {}
}

export interface FakeTalos {
  /** host:port */
  readonly endpoint: string;
  readonly port: number;
  /** Requests by method name. */
  readonly received: { method: string; request: unknown; organization: unknown }[];
  close(): void;
}

export interface FakeTalosOptions {
  /** Absent: maintenance mode, which asks for no certificate and shows one that nobody can verify. */
  readonly osCa?: CertificateAndKey;
  readonly port?: number;
  readonly address?: string;
  /** The machine's clock when it issued its certificate, which is valid for an hour. */
  readonly issuedAt?: Date;
  /**
   * By method name (`version`, `bootstrap`), and by resource type for the state service. Absent: UNIMPLEMENTED. Of the
   * newer services `images.pull` and `lifecycle.upgrade`, `etcdSnapshot` and `dmesg`: each a list of messages.
   */
  readonly answers: Readonly<Record<string, unknown>>;
}

export async function startFakeTalos({
  osCa,
  port = 0,
  address = '127.0.0.1',
  issuedAt = new Date(),
  answers,
}: FakeTalosOptions): Promise<FakeTalos> {
  const received: FakeTalos['received'] = [];
  const server = new Server();
  const answer =
    (method: string, key: string) =>
    (call: ServerUnaryCall<unknown, unknown>, done: sendUnaryData<unknown>) => {
      const organization = call.getAuthContext().sslPeerCertificate?.subject.O;
      received.push({ method, request: call.request, organization });
      const given =
        answers[key] ?? new Refusal(status.UNIMPLEMENTED, 'API is not implemented in maintenance mode');
      if (given instanceof Refusal) {
        done({ code: given.code, details: given.details });
      } else if (given !== NO_ANSWER) {
        done(null, given);
      }
    };
  const methods = Object.keys(MachineServiceService).filter(
    (m) => !['etcdSnapshot', 'etcdRecover'].includes(m),
  );
  const stream =
    (key: string) =>
    (call: ServerWritableStream<unknown, unknown>): void => {
      received.push({ method: key, request: call.request, organization: undefined });
      const given = answers[key] ?? [];
      if (given instanceof Refusal) {
        call.emit('error', { code: given.code, details: given.details });
        return;
      }
      [given].flat().forEach((message) => call.write(message));
      call.end();
    };
  server.addService(MachineServiceService, {
    ...Object.fromEntries(methods.map((m) => [m, answer(m, m)])),
    etcdSnapshot: stream('etcdSnapshot'),
    dmesg: stream('dmesg'),
    ...('read' in answers && { read: stream('read') }),
  });
  server.addService(ImageServiceService, { pull: stream('images.pull') });
  server.addService(LifecycleServiceService, { upgrade: stream('lifecycle.upgrade') });
  server.addService(StateService, {
    get: (call: ServerUnaryCall<{ type: string }, unknown>, done: sendUnaryData<unknown>) =>
      answer('get', call.request.type)(call, done),
    list: (call: { request: { type: string }; write(m: unknown): void; end(): void }) => {
      const found = answers[call.request.type];
      if (found !== undefined) {
        call.write(found);
      }
      call.end();
    },
  });
  const bound = await bind(server, `127.0.0.1:${port}`, await credentials(osCa, address, issuedAt));
  return { endpoint: `127.0.0.1:${bound}`, port: bound, received, close: () => server.forceShutdown() };
}

/** A unary call with this answer hangs. */
export const NO_ANSWER = Symbol('no answer');

/** What the state service answers for a resource whose spec is this YAML. */
export const resourceOf = (yamlSpec: string, id = '', created?: Date): unknown => ({
  resource: {
    metadata: Metadata.fromPartial({ id, created }),
    spec: { protoSpec: Buffer.alloc(0), yamlSpec },
  },
});

async function credentials(
  osCa: CertificateAndKey | undefined,
  address: string,
  now: Date,
): Promise<ServerCredentials> {
  const issuer = osCa ?? (await CertificateAuthority.create({ kind: 'ed25519', organization: 'talos', now }));
  const ca = await CertificateAuthority.load(issuer);
  const leaf = await ca.issue({
    commonName: 'node',
    ipAddresses: [address],
    usage: 'server',
    now,
    ttlMs: HOUR,
  });
  const pair = { cert_chain: Buffer.from(leaf.crt), private_key: Buffer.from(toStandardLabel(leaf.key)) };
  return ServerCredentials.createSsl(
    osCa === undefined ? null : Buffer.from(osCa.crt),
    [pair],
    osCa !== undefined,
  );
}

const bind = (server: Server, at: string, withCredentials: ServerCredentials): Promise<number> =>
  new Promise((resolve, reject) => {
    server.bindAsync(at, withCredentials, (error, port) => (error === null ? resolve(port) : reject(error)));
  });
