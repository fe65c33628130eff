import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { DEPRECATED_APIS, findRemovedApis } from '../../../src/domain/kubernetes/removed-apis';
import { BundleKubeconfigIssuer } from '../../../src/infrastructure/kubernetes/bundle-kubeconfig-issuer';
import { isKubernetesReady } from '../../../src/infrastructure/kubernetes/kubernetes-readiness';
import { ClientIdentities } from '../../../src/infrastructure/talos/client-identities';
import type { ClusterSecrets } from '../../../src/reconcile/ports/cluster-secrets';
import { newSecrets, temporaryDirectory } from '../../support/simulated-cloud';
import type { TestCluster } from './test-cluster';

async function whoami({ server }: TestCluster, issuedAt: Date): Promise<unknown> {
  const secrets = { has: async () => true, load: async () => server.secrets } as unknown as ClusterSecrets;
  const issuer = new BundleKubeconfigIssuer({
    secrets,
    now: () => issuedAt,
    gatewayAddress: server.endpoint,
  });
  const { kubeconfig } = await issuer.issue({
    clusterId: 'c',
    clusterName: 'shop',
    endpointHost: 'kubernetes',
    userName: 'ada@example.com',
    ttlSeconds: 3600,
  });
  const { dir, remove } = temporaryDirectory();
  const env = { PATH: process.env['PATH'], HOME: dir, KUBECONFIG: path.join(dir, 'config') };
  writeFileSync(env.KUBECONFIG, kubeconfig, { mode: 0o600 });
  const { stdout } = await promisify(execFile)('kubectl', ['auth', 'whoami', '-o', 'json'], { env }).finally(
    remove,
  );
  return JSON.parse(stdout);
}

export function describeAccess(cluster: TestCluster): void {
  test('the API server is ready only for credentials that it accepts', async () => {
    const target = await cluster.target();
    const foreign = await new ClientIdentities(() => new Date()).kubernetesAdmin(await newSecrets());
    const identity = { ...foreign, ca: target.identity.ca };
    expect(await isKubernetesReady(target, Date.now() + 30_000)).toBe(true);
    expect(await isKubernetesReady({ ...target, identity }, Date.now() + 30_000)).toBe(false);
  });

  test('kubectl works with an issued kubeconfig until it expires', async () => {
    const userInfo = { username: 'ada@example.com', groups: ['system:masters', 'system:authenticated'] };
    expect(await whoami(cluster, new Date())).toMatchObject({ status: { userInfo } });
    await expect(whoami(cluster, new Date(Date.now() - 7_200_000))).rejects.toThrow('Unauthorized');
  });

  test('a request to a deprecated API counts against the release that removes it', async () => {
    const removedIn = async (version: string): Promise<readonly string[]> =>
      findRemovedApis(await cluster.nodes.readMetrics(cluster.via, DEPRECATED_APIS), version);
    expect(await removedIn('1.37.0')).toEqual([]);
    await cluster.get('/apis/networking.k8s.io/v1beta1/servicecidrs');
    expect(await removedIn('1.36.0')).toEqual([]);
    expect(await removedIn('1.37.0')).toEqual(['servicecidrs.networking.k8s.io/v1beta1']);
  });
}
