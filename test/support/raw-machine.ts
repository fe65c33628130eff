/** The Talos API of one machine as bytes: mutual TLS and gRPC are real, and what came with each call is kept. */
import {
  Server,
  ServerCredentials,
  status,
  type Metadata,
  type sendUnaryData,
  type ServerDuplexStream,
  type ServerReadableStream,
  type ServerUnaryCall,
  type ServerWritableStream,
} from '@grpc/grpc-js';
import type { CertificateAndKey } from '../../src/domain/machine-config/secrets/secrets-bundle';
import { Data } from '../../src/generated/proto/talos/common/common';
import { ServiceListResponse, VersionResponse } from '../../src/generated/proto/talos/machine/machine';
import { CertificateAuthority } from '../../src/infrastructure/pki/certificate-authority';
import { toStandardLabel } from '../../src/infrastructure/pki/pem-labels';

export const MACHINE = '/machine.MachineService/';
/** A service that no Talos version has. */
export const FUTURE = '/future.Service/';

const JOIN_TOKEN = 'qm_0190a0a0-0000-7000-8000-000000000001.signaturesignaturesign';

export interface ReceivedCall {
  readonly method: string;
  readonly metadata: ReturnType<Metadata['getMap']>;
}

export interface RawMachine {
  readonly endpoint: string;
  readonly received: ReceivedCall[];
  /** Streams that are open now. */
  readonly following: Set<unknown>;
  stop(): void;
}

const same = (bytes: Buffer): Buffer => bytes;
const method = (path: string, requestStream: boolean, responseStream: boolean) => ({
  path,
  requestStream,
  responseStream,
  requestSerialize: same,
  requestDeserialize: same,
  responseSerialize: same,
  responseDeserialize: same,
});

const SERVICE = {
  version: method(`${MACHINE}Version`, false, false),
  serviceList: method(`${MACHINE}ServiceList`, false, false),
  reboot: method(`${MACHINE}Reboot`, false, false),
  hostname: method(`${MACHINE}Hostname`, false, false),
  logs: method(`${MACHINE}Logs`, false, true),
  dmesg: method(`${MACHINE}Dmesg`, false, true),
  events: method(`${MACHINE}Events`, false, true),
  upload: method(`${FUTURE}Upload`, true, false),
  chat: method(`${FUTURE}Chat`, true, true),
};

type Unary = ServerUnaryCall<Buffer, Buffer>;
type Answer = sendUnaryData<Buffer>;

export async function startRawMachine(osCa: CertificateAndKey, hostname: string): Promise<RawMachine> {
  const received: ReceivedCall[] = [];
  const following = new Set<unknown>();
  const note = (call: { getPath(): string; metadata: Metadata }): void =>
    void received.push({ method: call.getPath(), metadata: call.metadata.getMap() });
  const unary = (answer: () => Uint8Array) => (call: Unary, done: Answer) => {
    note(call);
    done(null, Buffer.from(answer()));
  };
  const server = new Server({ 'grpc.max_receive_message_length': -1 });
  server.addService(SERVICE, {
    version: unary(() =>
      VersionResponse.encode(
        VersionResponse.fromPartial({ messages: [{ version: { tag: `v-of-${hostname}` } }] }),
      ).finish(),
    ),
    serviceList: unary(() =>
      ServiceListResponse.encode(
        ServiceListResponse.fromPartial({ messages: [{ services: [{ id: 'kubelet', state: 'Running' }] }] }),
      ).finish(),
    ),
    reboot: unary(() => Buffer.from([0x0a, 0x00])),
    hostname(call: Unary, done: Answer) {
      note(call);
      const metadata = call.metadata.clone();
      metadata.set('why-bin', Buffer.from([0, 255, 7]));
      done({ code: status.FAILED_PRECONDITION, details: 'no name – yet', metadata });
    },
    logs(call: ServerWritableStream<Buffer, Buffer>) {
      note(call);
      for (const line of ['one', 'two', 'three']) {
        call.write(Buffer.from(Data.encode(Data.fromPartial({ bytes: Buffer.from(line) })).finish()));
      }
      call.end();
    },
    dmesg(call: ServerWritableStream<Buffer, Buffer>) {
      note(call);
      const bytes = Buffer.from(`Command line: siderolink.api=https://link.test/?jointoken=${JOIN_TOKEN}`);
      call.write(Buffer.from(Data.encode(Data.fromPartial({ bytes })).finish()));
      call.end();
    },
    events(call: ServerWritableStream<Buffer, Buffer>) {
      note(call);
      following.add(call);
      call.on('cancelled', () => following.delete(call));
      call.write(Buffer.from('hello'));
    },
    upload(call: ServerReadableStream<Buffer, Buffer>, done: Answer) {
      note(call);
      let length = 0;
      call.on('data', (part: Buffer) => (length += part.length));
      call.on('end', () => done(null, Buffer.from(String(length))));
    },
    chat(call: ServerDuplexStream<Buffer, Buffer>) {
      note(call);
      call.on('data', (part: Buffer) => call.write(Buffer.concat([Buffer.from('re: '), part])));
      call.on('end', () => call.end());
    },
  });
  const port = await new Promise<number>((resolve, reject) => {
    void credentialsOf(osCa, hostname).then((credentials) =>
      server.bindAsync('127.0.0.1:0', credentials, (error, bound) =>
        error === null ? resolve(bound) : reject(error),
      ),
    );
  });
  return { endpoint: `127.0.0.1:${port}`, received, following, stop: () => server.forceShutdown() };
}

async function credentialsOf(osCa: CertificateAndKey, hostname: string): Promise<ServerCredentials> {
  const ca = await CertificateAuthority.load(osCa);
  const { crt, key } = await ca.issue({
    commonName: hostname,
    dnsNames: [hostname],
    ipAddresses: ['127.0.0.1'],
    usage: 'server',
    now: new Date(),
    ttlMs: 3_600_000,
  });
  const pair = { cert_chain: Buffer.from(crt), private_key: Buffer.from(toStandardLabel(key)) };
  return ServerCredentials.createSsl(Buffer.from(osCa.crt), [pair], true);
}
