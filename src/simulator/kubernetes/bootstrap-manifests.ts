import type { KubeObject } from './kube-object';
import { kubeProxyDaemonSet } from './components/kube-proxy';
import { CONTROL_PLANE_ROLE } from './node-objects';

const NAMESPACE = 'kube-system';
const DNS_LABELS = { 'k8s-app': 'kube-dns', 'kubernetes.io/name': 'CoreDNS' };

const dnsService = (address: string): KubeObject => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: {
    name: 'kube-dns',
    namespace: NAMESPACE,
    labels: { ...DNS_LABELS, 'kubernetes.io/cluster-service': 'true' },
  },
  spec: {
    type: 'ClusterIP',
    clusterIP: address,
    clusterIPs: [address],
    selector: { 'k8s-app': 'kube-dns' },
    ports: [
      { name: 'dns', port: 53, protocol: 'UDP', targetPort: 53 },
      { name: 'dns-tcp', port: 53, protocol: 'TCP', targetPort: 53 },
      { name: 'metrics', port: 9153, protocol: 'TCP', targetPort: 9153 },
    ],
  },
  status: { loadBalancer: {} },
});

const COREFILE: KubeObject = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'coredns', namespace: NAMESPACE },
  data: { Corefile: '.:53 {\n    kubernetes cluster.local\n    forward . /etc/resolv.conf\n}\n' },
};

const FLANNEL: KubeObject = {
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  metadata: { name: 'kube-flannel', namespace: NAMESPACE, labels: { 'k8s-app': 'kube-flannel' } },
  spec: {
    selector: { matchLabels: { 'k8s-app': 'kube-flannel' } },
    template: {
      metadata: { labels: { 'k8s-app': 'kube-flannel' } },
      spec: {
        hostNetwork: true,
        containers: [{ name: 'kube-flannel', image: 'ghcr.io/siderolabs/flannel:v0.27.4' }],
        tolerations: [{ operator: 'Exists' }],
      },
    },
  },
};

/** Each Talos minor ships another CoreDNS version; this number is fictitious. */
const coreDns = (talosMinor: number): KubeObject => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'coredns', namespace: NAMESPACE, labels: DNS_LABELS },
  spec: {
    replicas: 2,
    selector: { matchLabels: { 'k8s-app': 'kube-dns' } },
    template: {
      metadata: { labels: { 'k8s-app': 'kube-dns' } },
      spec: {
        containers: [{ name: 'coredns', image: `registry.k8s.io/coredns/coredns:v1.${talosMinor}.0` }],
        tolerations: [{ key: CONTROL_PLANE_ROLE, operator: 'Exists', effect: 'NoSchedule' }],
      },
    },
  },
  // A real API server ignores this. The simulated one has no controllers, and always lists two ready pods.
  status: { observedGeneration: 1, replicas: 2, readyReplicas: 2 },
});

const RBAC = 'rbac.authorization.k8s.io';
const BOOTSTRAPPERS = 'system:bootstrappers:nodes';
const REQUESTS = 'system:certificates.k8s.io:certificatesigningrequests';

const binding = (name: string, role: string, ...groups: readonly string[]): KubeObject => ({
  apiVersion: `${RBAC}/v1`,
  kind: 'ClusterRoleBinding',
  metadata: { name },
  subjects: groups.map((group) => ({ kind: 'Group', name: group, apiGroup: RBAC })),
  roleRef: { kind: 'ClusterRole', name: role, apiGroup: RBAC },
});

/** The bootstrap token's Secret, and the bindings with which a kubelet gets and renews its certificate. */
export function nodeManifests(token: string): Readonly<Record<string, readonly KubeObject[]>> {
  const [id = '', secret = ''] = token.split('.');
  const data = {
    'token-id': btoa(id),
    'token-secret': btoa(secret),
    'usage-bootstrap-authentication': btoa('true'),
    'auth-extra-groups': btoa(BOOTSTRAPPERS),
  };
  const metadata = { name: `bootstrap-token-${id}`, namespace: NAMESPACE };
  return {
    '00-kubelet-bootstrapping-token': [
      { apiVersion: 'v1', kind: 'Secret', metadata, type: 'bootstrap.kubernetes.io/token', data },
    ],
    '01-csr-approver-role-binding': [
      binding('system-bootstrap-approve-node-client-csr', `${REQUESTS}:nodeclient`, BOOTSTRAPPERS),
    ],
    '01-csr-node-bootstrap': [
      binding(
        'system-bootstrap-node-bootstrapper',
        'system:node-bootstrapper',
        BOOTSTRAPPERS,
        'system:nodes',
      ),
    ],
    '01-csr-renewal-role-binding': [
      binding('system-bootstrap-node-renewal', `${REQUESTS}:selfnodeclient`, 'system:nodes'),
    ],
  };
}

/** Manifests are keyed by their Talos names. */
export const bootstrapManifests = (
  talosMinor: number,
  proxyVersion: string,
  dnsAddress = '10.96.0.10',
): Readonly<Record<string, readonly KubeObject[]>> => ({
  '05-flannel': [FLANNEL],
  '10-kube-proxy': [kubeProxyDaemonSet(proxyVersion)],
  '11-core-dns': [COREFILE, coreDns(talosMinor)],
  '11-core-dns-svc': [dnsService(dnsAddress)],
});
