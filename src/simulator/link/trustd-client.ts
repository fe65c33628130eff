/** A linked worker asks trustd, on the host of the cluster endpoint, to sign the certificate of its Talos API. */
import { Metadata } from '@grpc/grpc-js';
import { X509Certificate } from 'node:crypto';
import { createTls } from '../../platform/network/grpc-tls';
import { SecurityServiceService } from '../../generated/proto/talos/link/security';
import type { NodeConfig } from '../config/node-config';
import type { Machine } from '../machine/machine-environment';
import { apidCertificateRequest, type KeyPairPem } from '../pki/certificates';
import { callOnce, dial, inTunnel, retry } from './link-calls';

export async function requestCertificate(
  machine: Machine,
  config: NodeConfig,
  names: readonly string[],
): Promise<KeyPairPem & { readonly ca: string }> {
  const { csrPem, keyPem } = await apidCertificateRequest(machine.hostname, names);
  const { hostname } = config.endpoint;
  const tls = createTls(Buffer.from([config.osCa.crt, ...config.acceptedCas].join('\n')), null, null, {
    checkServerIdentity: (_, { raw }) => {
      const certificate = new X509Certificate(raw);
      const match = hostname.startsWith('[')
        ? certificate.checkIP(hostname.slice(1, -1))
        : certificate.checkHost(hostname);
      return match === undefined ? new Error(`the certificate is not valid for ${hostname}`) : undefined;
    },
  });
  const metadata = new Metadata();
  metadata.set('token', config.token);
  const trustd = await inTunnel(machine, new URL(`https://${hostname}:50001`));
  const { ca, crt } = await retry(machine, 'trustd', () =>
    callOnce(dial(trustd, tls), SecurityServiceService.certificate, { csr: Buffer.from(csrPem) }, metadata),
  );
  return { certPem: crt.toString(), keyPem, ca: ca.toString() };
}
