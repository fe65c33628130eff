/** Client configs whose certificate only the Talos API proxy accepts. */
import { stringify } from 'yaml';
import type { CertificateWithKey } from '../providers/agents/provider-ca';

export interface ProxyAccess extends CertificateWithKey {
  readonly cluster: string;
  /** The proxy's host:port. */
  readonly address: string;
  readonly caPem: string;
}

const base64 = (text: string): string => Buffer.from(text).toString('base64');

export function proxyTalosconfig({ cluster, address, caPem, certificatePem, keyPem }: ProxyAccess): string {
  const context = {
    endpoints: [address],
    ca: base64(caPem),
    crt: base64(certificatePem),
    key: base64(keyPem),
    cluster,
  };
  return stringify(
    { context: cluster, contexts: { [cluster]: context } },
    { compat: 'yaml-1.1', lineWidth: 0 },
  );
}

export function proxyKubeconfig({ cluster, address, caPem, certificatePem, keyPem }: ProxyAccess): string {
  const name = `support-${cluster}`;
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [
      { name, cluster: { server: `https://${address}`, 'certificate-authority-data': base64(caPem) } },
    ],
    users: [
      {
        name,
        user: { 'client-certificate-data': base64(certificatePem), 'client-key-data': base64(keyPem) },
      },
    ],
    contexts: [{ name, context: { cluster: name, user: name } }],
    'current-context': name,
  };
  return stringify(config, { compat: 'yaml-1.1', lineWidth: 0 });
}
