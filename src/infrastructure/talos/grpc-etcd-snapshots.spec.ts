import { once } from 'node:events';
import { createSecureServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import type { SecretsBundle } from '../../domain/machine-config/secrets/secrets-bundle';
import { CertificateAuthority } from '../pki/certificate-authority';
import { toStandardLabel } from '../pki/pem-labels';
import { startFakeTalos, type FakeTalosOptions } from '../../../test/fakes/talos-server';
import { GrpcEtcdSnapshots } from './grpc-etcd-snapshots';

beforeEach(() => jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'queueMicrotask', 'Date'] }));
afterEach(() => jest.useRealTimers());

async function machineWith(answers: FakeTalosOptions['answers']) {
  const os = await CertificateAuthority.create({ kind: 'ed25519', organization: 'talos', now: new Date() });
  const { endpoint, close } = await startFakeTalos({ osCa: os, answers });
  const secrets = { certs: { os } } as unknown as SecretsBundle;
  const target = {
    talosEndpoint: endpoint,
    kubernetesEndpoint: endpoint,
    role: 'control-plane',
    secrets,
  } as const;
  return { target, close };
}

test("a slow consumer does not trigger the machine's idle timeout", async () => {
  const parts = ['one', 'two', 'three'].map((text) => ({ metadata: undefined, bytes: Buffer.from(text) }));
  const { target, close } = await machineWith({ etcdSnapshot: parts });
  const snapshots = new GrpcEtcdSnapshots(() => new Date());
  const taken: string[] = [];
  try {
    for await (const part of snapshots.take(target, new AbortController().signal)) {
      jest.advanceTimersByTime(2 * 60_000);
      taken.push(Buffer.from(part).toString());
    }
  } finally {
    close();
  }
  expect(taken).toEqual(['one', 'two', 'three']);
});

test('an upload stops when the machine refuses the snapshot', async () => {
  const { target, close } = await machineWith({});
  let sent = 0;
  async function* snapshot(): AsyncGenerator<Uint8Array> {
    for (; sent < 500; sent += 1) {
      yield await Promise.resolve(Buffer.alloc(256 * 1024));
    }
  }
  const refused = new GrpcEtcdSnapshots(() => new Date()).upload(target, snapshot());
  await expect(refused).rejects.toMatchObject({ code: 'MACHINE_REFUSED' });
  expect(sent).toBeLessThan(100);
  close();
});

test('a machine may send 4 MiB of a snapshot in each round trip', async () => {
  const now = new Date();
  const os = await CertificateAuthority.create({ kind: 'ed25519', organization: 'talos', now });
  const ca = await CertificateAuthority.load(os);
  const leaf = await ca.issue({
    commonName: 'node',
    ipAddresses: ['127.0.0.1'],
    usage: 'server',
    now,
    ttlMs: 3_600_000,
  });
  const server = createSecureServer({ cert: leaf.crt, key: toStandardLabel(leaf.key) });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const endpoint = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const secrets = { certs: { os } } as unknown as SecretsBundle;
  const target = {
    talosEndpoint: endpoint,
    kubernetesEndpoint: endpoint,
    role: 'control-plane',
    secrets,
  } as const;
  const taken = buffer(new GrpcEtcdSnapshots(() => now).take(target, new AbortController().signal));

  const [{ session }] = (await once(server, 'stream')) as [ServerHttp2Stream];
  // The answer to a ping follows every earlier update of the window.
  await new Promise((resolve) => session?.ping(resolve));
  const windows = [session?.remoteSettings.initialWindowSize, session?.state.remoteWindowSize];
  session?.destroy();
  server.close();
  await taken.catch(() => undefined);
  expect(windows).toEqual([4 * 2 ** 20, 4 * 2 ** 20]);
});
