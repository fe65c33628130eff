import { Server } from '@grpc/grpc-js';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:tls';
import { temporaryDirectory } from '../support/simulated-cloud';
import { listenPublicly } from '../../src/gateways/public-grpc-port';
import { maintenanceCertificate } from '../../src/simulator/pki/certificates';
import type { Config } from '../../src/platform/config/config';
import { renewingKeyPair } from '../../src/platform/config/renewing-key-pair';

test('a port serves a renewed certificate once its key has been written too', async () => {
  const { dir, remove } = temporaryDirectory();
  const files = { LINK_TLS_CERT: `${dir}/crt`, LINK_TLS_KEY: `${dir}/key` };
  const old = await maintenanceCertificate(['127.0.0.1']);
  const renewed = await maintenanceCertificate(['127.0.0.1']);
  const config = { files, values: { LINK_TLS_CERT: old.certPem, LINK_TLS_KEY: old.keyPem } } as Config;
  let clock = 0;
  const tls = renewingKeyPair(config, 'LINK', () => (clock += 60_000));
  const listener = await listenPublicly(new Server(), { host: '127.0.0.1', port: 0, tls });
  const served = async (cert: string, key: string): Promise<string> => {
    writeFileSync(files.LINK_TLS_CERT, cert);
    writeFileSync(files.LINK_TLS_KEY, key);
    const socket = connect({ host: '127.0.0.1', port: listener.port, rejectUnauthorized: false });
    await once(socket, 'secureConnect');
    const { fingerprint256 } = socket.getPeerCertificate();
    socket.destroy();
    return fingerprint256;
  };
  expect([
    await served(renewed.certPem, ''),
    await served(renewed.certPem, old.keyPem),
    await served(renewed.certPem, renewed.keyPem),
  ]).toEqual([old, old, renewed].map(({ certPem }) => new X509Certificate(certPem).fingerprint256));
  listener.close();
  remove();
});
