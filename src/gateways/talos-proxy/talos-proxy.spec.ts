import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:tls';
import { CertificateAuthority } from '../../infrastructure/pki/certificate-authority';
import { toStandardLabel } from '../../infrastructure/pki/pem-labels';
import { say } from '../../../test/fakes/malformed-http2-machine';
import { TalosProxy } from './talos-proxy';

async function aProxy(): Promise<TalosProxy> {
  const now = new Date();
  const pair = await CertificateAuthority.create({ kind: 'p256', now });
  const { crt, key } = await (
    await CertificateAuthority.load(pair)
  ).issue({ commonName: 'proxy', usage: 'server', now, ttlMs: 3_600_000 });
  const nobody = {} as never;
  return new TalosProxy({
    host: '127.0.0.1',
    port: 0,
    admission: nobody,
    machines: nobody,
    onFault: () => undefined,
    caPem: () => Promise.resolve(pair.crt),
    certificate: () => Promise.resolve({ certificatePem: crt, keyPem: toStandardLabel(key) }),
  });
}

test('a client may upload 1 MiB in each round trip', async () => {
  const proxy = await aProxy();
  const session = connectHttp2(`https://127.0.0.1:${await proxy.start()}`, { rejectUnauthorized: false });
  await once(session, 'remoteSettings');
  // The answer to a ping follows every earlier update of the window.
  await new Promise((resolve) => session.ping(resolve));
  const windows = [session.remoteSettings.initialWindowSize, session.state.remoteWindowSize];
  session.destroy();
  await proxy.stop();
  expect(windows).toEqual([2 ** 20, 2 ** 20]);
});

test('a stalled client does not block shutdown', async () => {
  const proxy = await aProxy();
  const port = await proxy.start();
  const client = connect({ host: '127.0.0.1', port, rejectUnauthorized: false, ALPNProtocols: ['h2'] });
  await once(client, 'secureConnect');
  const noSettings = Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]);
  const call = say.headers({
    ':method': 'POST',
    ':scheme': 'https',
    ':path': '/a.B/C',
    ':authority': 'proxy',
  });
  client.write(Buffer.concat([Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), noSettings, call(1)]));
  await once(client, 'readable');
  await proxy.stop();
  client.destroy();
}, 20_000);
