/** The moments at which the baseline stops its clock. Both ways to create a cluster are measured with this code. */
import assert from 'node:assert/strict';
import { isKubernetesReady } from '../../../src/infrastructure/kubernetes/kubernetes-readiness';
import { splitEndpoint } from '../../../src/platform/network/machine-dialer';
import { KubeconfigClient } from '../../support/kubeconfig-client';
import type { TestCluster } from '../test-cluster';
import { READYZ_TIMEOUT_MS } from './poll-api-servers';

export const RETRY_MS = 1_000;

const labels = { app: 'baseline' };
/** No worker runs its pod, so the image is never pulled. */
const DEPLOYMENT = {
  metadata: { name: 'baseline' },
  spec: {
    selector: { matchLabels: labels },
    template: {
      metadata: { labels },
      spec: { containers: [{ name: 'pause', image: 'registry.k8s.io/pause:3.10' }] },
    },
  },
};

export interface NewControlPlane {
  readonly kubeconfig: string;
  /** The `host:port` of each API server whose machine exists so far. */
  readonly listEndpoints: () => Promise<readonly string[]>;
}

export type Milestone = (cluster: TestCluster, controlPlane: NewControlPlane) => Promise<void>;

/** A pod object shows that the API server, etcd and the controller manager work. */
export async function waitForFirstPod(cluster: TestCluster, { kubeconfig }: NewControlPlane): Promise<void> {
  const client = new KubeconfigClient(kubeconfig);
  await cluster.eventually(
    'Kubernetes to accept a Deployment',
    async () => {
      const answer = await client.call('POST', '/apis/apps/v1/namespaces/default/deployments', DEPLOYMENT);
      assert.ok([201, 409].includes(answer?.status ?? 0), `HTTP status: ${answer?.status ?? 'none'}`);
    },
    RETRY_MS,
  );
  await cluster.eventually(
    "the Deployment's first pod object",
    async () => {
      const answer = await client.call('GET', '/api/v1/namespaces/default/pods');
      assert.ok((answer?.body as { items?: unknown[] } | undefined)?.items?.length, 'There is no pod.');
    },
    RETRY_MS,
  );
}

export async function waitForThreeApiServers(
  cluster: TestCluster,
  { kubeconfig, listEndpoints }: NewControlPlane,
): Promise<void> {
  const { ca, cert, key } = new KubeconfigClient(kubeconfig).agent.options as Record<string, Buffer>;
  const identity = { ca: String(ca), crt: String(cert), key: String(key) };
  await cluster.eventually(
    'three API servers to be ready',
    async () => {
      const answers = await Promise.all(
        (await listEndpoints()).map((endpoint) =>
          isKubernetesReady({ ...splitEndpoint(endpoint), identity }, Date.now() + READYZ_TIMEOUT_MS),
        ),
      );
      const ready = answers.filter(Boolean).length;
      assert.equal(ready, 3, `${ready} are ready.`);
    },
    RETRY_MS,
  );
}
