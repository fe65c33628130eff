/** The kube-proxy DaemonSet, which Talos creates once and never updates. */
import type { KubeObject } from '../kube-object';

const NAMESPACE = 'kube-system';
const NAME = 'kube-proxy';

const imageOf = (version: string): string => `registry.k8s.io/kube-proxy:v${version}`;

export function kubeProxyDaemonSet(version: string): KubeObject {
  const labels = { 'k8s-app': NAME, tier: 'node' };
  return {
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: { name: NAME, namespace: NAMESPACE, labels },
    spec: {
      selector: { matchLabels: labels },
      updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 1, maxSurge: 0 } },
      template: {
        metadata: { labels },
        spec: {
          hostNetwork: true,
          priorityClassName: 'system-node-critical',
          containers: [{ name: NAME, image: imageOf(version), resources: {} }],
          tolerations: [{ operator: 'Exists' }],
        },
      },
    },
    status: {},
  };
}
