import { createPrivateKey, X509Certificate } from 'node:crypto';
import { parse } from 'yaml';
import type { SecretsBundle } from '../../domain/machine-config/secrets/secrets-bundle';
import { ClusterSecrets } from '../../reconcile/ports/cluster-secrets';
import type { SecretRepository } from '../../reconcile/ports/secret.repository';
import { generateSecretsBundle } from '../pki/generate-secrets-bundle';
import { RsaKeyPool } from '../pki/rsa-key-pool';
import { StoredAccessCa } from '../pki/stored-access-ca';
import { BundleKubeconfigIssuer } from './bundle-kubeconfig-issuer';

class OneBundle extends ClusterSecrets {
  async turn(): Promise<void> {}
  issueServingCertificate(): Promise<string> {
    return Promise.reject(new Error('a kubeconfig needs none'));
  }

  constructor(private readonly bundle: SecretsBundle) {
    super();
  }
  ensure = (): Promise<void> => Promise.resolve();
  has = (clusterId: string): Promise<boolean> => Promise.resolve(clusterId === 'c1');
  load = (): Promise<SecretsBundle> => Promise.resolve(this.bundle);
  destroy = (): Promise<void> => Promise.resolve();
}

const emptyStore = {
  get: () => Promise.resolve(undefined),
  putIfAbsent: (_: string, value: Uint8Array) => Promise.resolve(value),
} as unknown as SecretRepository;

describe('BundleKubeconfigIssuer', () => {
  const now = new Date();
  const request = {
    clusterId: 'c1',
    clusterName: 'orders',
    endpointHost: 'orders.clusters.example',
    userName: 'eve',
    groups: ['system:masters'],
    ttlSeconds: 3600,
  };
  let bundle: SecretsBundle;
  let issuer: BundleKubeconfigIssuer;

  beforeAll(async () => {
    const pool = new RsaKeyPool({ size: 0, modulusLength: 1024 });
    bundle = await generateSecretsBundle('1.13.9', pool, now);
    pool.close();
    issuer = new BundleKubeconfigIssuer({
      secrets: new OneBundle(bundle),
      accessCa: new StoredAccessCa(emptyStore, () => now),
      now: () => now,
      gatewayAddress: '127.0.0.1:8443',
    });
  });

  it('points at the gateway and names the cluster for its routing', async () => {
    const { kubeconfig, expiresAt } = await issuer.issue(request);
    const config = parse(kubeconfig);
    expect(expiresAt.getTime()).toBe(now.getTime() + 3_600_000);
    expect(config['current-context']).toBe('eve@orders');
    expect(config.contexts).toEqual([
      { name: 'eve@orders', context: { cluster: 'orders', namespace: 'default', user: 'eve@orders' } },
    ]);
    expect(config.clusters[0].cluster).toEqual({
      server: 'https://127.0.0.1:8443',
      'tls-server-name': 'orders.clusters.example',
      'certificate-authority-data': Buffer.from(bundle.certs.k8s.crt).toString('base64'),
    });
  });

  it('gives a revocable kubeconfig the same context, with another server name, CA and user entry', async () => {
    const grant = { clusterId: 'c1', tokenId: 't1', secretId: 's1' };
    const config = parse((await issuer.issue({ ...request, grant })).kubeconfig);
    expect(config).toMatchObject({
      'current-context': 'eve@orders',
      contexts: [{ name: 'eve@orders', context: { cluster: 'orders', user: 'eve@orders/revocable' } }],
      clusters: [{ name: 'orders', cluster: { 'tls-server-name': 'access-orders.clusters.example' } }],
      users: [{ name: 'eve@orders/revocable' }],
    });
    const certificate = new X509Certificate(atob(config.users[0].user['client-certificate-data']));
    const ca = new X509Certificate(atob(config.clusters[0].cluster['certificate-authority-data']));
    expect(certificate.verify(ca.publicKey)).toBe(true);
    expect(certificate.verify(new X509Certificate(bundle.certs.k8s.crt).publicKey)).toBe(false);
    expect(certificate.raw.includes('PRIVATE KEY')).toBe(false);
  });

  it.each(['no', 'on', 'y', '1_000', '0b11'])(
    'a cluster named %s keeps its name in YAML 1.1',
    async (clusterName) => {
      const { kubeconfig } = await issuer.issue({ ...request, clusterName });
      expect(parse(kubeconfig, { version: '1.1' }).clusters[0].name).toBe(clusterName);
    },
  );

  it('has a client certificate for the user with the requested lifetime', async () => {
    const { user } = parse((await issuer.issue(request)).kubeconfig).users[0];
    const text = (field: string): string => Buffer.from(user[field], 'base64').toString('utf8');
    const certificate = new X509Certificate(text('client-certificate-data'));
    expect(certificate.subject.split('\n').sort()).toEqual(['CN=eve', 'O=system:masters']);
    expect(certificate.verify(new X509Certificate(bundle.certs.k8s.crt).publicKey)).toBe(true);
    expect(certificate.checkPrivateKey(createPrivateKey(text('client-key-data')))).toBe(true);
    expect(Math.abs(Date.parse(certificate.validTo) - now.getTime() - 3_600_000)).toBeLessThan(1000);
    expect(certificate.keyUsage).toEqual(['1.3.6.1.5.5.7.3.2']);
  });

  it('fails with CLUSTER_NOT_READY while the cluster has no secrets', async () => {
    await expect(issuer.issue({ ...request, clusterId: 'c2' })).rejects.toMatchObject({
      code: 'CLUSTER_NOT_READY',
    });
  });
});
