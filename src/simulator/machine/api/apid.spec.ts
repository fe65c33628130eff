import { makeClientConstructor, Server, type sendUnaryData, type ServiceError } from '@grpc/grpc-js';
import { setTimeout as after } from 'node:timers/promises';
import { createTls } from '../../../platform/network/grpc-tls';
import { freePort } from '../../../../test/support/free-port';
import { maintenanceCertificate } from '../../pki/certificates';
import { Apid, DRAIN_MS } from './apid';

const ECHO = {
  wait: {
    path: '/test.Echo/Wait',
    requestStream: false,
    responseStream: false,
    requestSerialize: (value: Buffer) => value,
    requestDeserialize: (value: Buffer) => value,
    responseSerialize: (value: Buffer) => value,
    responseDeserialize: (value: Buffer) => value,
  },
} as const;

const open: (() => unknown)[] = [];
afterEach(() => Promise.all(open.splice(0).map((close) => close())));

test('draining before a reboot does not end calls that arrive after it', async () => {
  const asked: sendUnaryData<Buffer>[] = [];
  const server = new Server();
  server.addService(ECHO, { wait: (_: unknown, answer: sendUnaryData<Buffer>) => void asked.push(answer) });
  const apid = new Apid(await freePort(), server);
  open.push(() => apid.dispose());
  const Client = makeClientConstructor(ECHO, 'Echo');
  const call = (): Promise<string> => {
    const trust = createTls(null, null, null, { rejectUnauthorized: false });
    const client = new Client(`127.0.0.1:${apid.port}`, trust);
    open.push(() => client.close());
    return new Promise((resolve) => {
      (client['wait'] as (request: Buffer, done: (e: ServiceError | null) => void) => void).call(
        client,
        Buffer.alloc(0),
        (error) => resolve(error === null ? 'answered' : error.details),
      );
    });
  };
  const calls = async (count: number): Promise<void> => {
    while (asked.length < count) {
      await after(5);
    }
  };

  await apid.open(await maintenanceCertificate(['127.0.0.1']));
  const before = call();
  await calls(1);
  const closed = apid.close('graceful');
  asked[0]?.(null, Buffer.alloc(0));
  await closed;
  expect(await before).toBe('answered');

  await apid.open(await maintenanceCertificate(['127.0.0.1']));
  const later = call();
  await calls(2);
  await after(2 * DRAIN_MS);
  asked[1]?.(null, Buffer.alloc(0));
  expect(await later).toBe('answered');
});
