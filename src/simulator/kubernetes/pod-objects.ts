/** The pods of kube-system that a Talos node runs: mirror pods of its static pods, and those of the system add-ons. */
import { createHash } from 'node:crypto';
import type { AddOns } from './components/add-ons';
import type { JsonObject, KubeObject } from './kube-object';
import type { SimulatedNode } from './node-objects';
import { timestamp } from './registry';

interface PodDraft {
  readonly name: string;
  readonly app: string;
  readonly container: string;
  readonly image: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  /** A drain skips the pod, because its DaemonSet would recreate it. */
  readonly ownedByDaemonSet?: true;
  /** Pods on the host network have no pod IP. */
  readonly podIp?: string;
}

const SYSTEM_NAMESPACE = 'kube-system';
const STATIC_PODS = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;

const hash = (text: string): Buffer => createHash('sha256').update(text).digest();
/** A five-letter pod name suffix in Kubernetes style, stable across restarts. */
const suffix = (text: string): string =>
  [...hash(text).subarray(0, 5)].map((b) => 'bcdfghjklmnpqrstvwxz24568'[b % 25]).join('');

function podStatus(draft: PodDraft, node: SimulatedNode, at: string): JsonObject {
  const hostIP = node.addresses[0] ?? '';
  const podIP = draft.podIp ?? hostIP;
  const types = ['PodReadyToStartContainers', 'Initialized', 'Ready', 'ContainersReady', 'PodScheduled'];
  return {
    phase: 'Running',
    conditions: types.map((type) => ({ type, status: 'True', lastProbeTime: null, lastTransitionTime: at })),
    hostIP,
    hostIPs: [{ ip: hostIP }],
    podIP,
    podIPs: [{ ip: podIP }],
    startTime: at,
    qosClass: 'Burstable',
    containerStatuses: [
      {
        name: draft.container,
        image: draft.image,
        imageID: draft.image,
        containerID: `containerd://${hash(node.name + draft.name).toString('hex')}`,
        ready: true,
        started: true,
        restartCount: 0,
        state: { running: { startedAt: at } },
        lastState: {},
      },
    ],
  };
}

function pod(draft: PodDraft, node: SimulatedNode, now: number): KubeObject {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: draft.name,
      namespace: SYSTEM_NAMESPACE,
      labels: { 'k8s-app': draft.app, ...draft.labels },
      ...(draft.ownedByDaemonSet && { ownerReferences: [daemonSet(draft.app)] }),
      ...(draft.annotations === undefined ? {} : { annotations: { ...draft.annotations } }),
    },
    spec: {
      nodeName: node.name,
      hostNetwork: draft.podIp === undefined,
      priorityClassName: 'system-node-critical',
      restartPolicy: 'Always',
      containers: [{ name: draft.container, image: draft.image, resources: {} }],
      tolerations: [{ operator: 'Exists' }],
    },
    status: podStatus(draft, node, timestamp(now)),
  };
}

const daemonSet = (name: string): NonNullable<KubeObject['metadata']['ownerReferences']>[number] => ({
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  name,
  uid: hash(name).toString('hex').slice(0, 32),
  controller: true,
});

function staticPod(component: (typeof STATIC_PODS)[number], node: SimulatedNode): PodDraft {
  const version = node.podVersions?.[component] ?? node.kubernetesVersion;
  return {
    name: `${component}-${node.name}`,
    app: component,
    container: component,
    image: `registry.k8s.io/${component}:v${version}`,
    labels: { component, tier: 'control-plane' },
    annotations: {
      'kubernetes.io/config.mirror': hash(component + version)
        .toString('hex')
        .slice(0, 32),
      'kubernetes.io/config.source': 'file',
    },
  };
}

const kubeProxy = (node: SimulatedNode, image: string): PodDraft => ({
  name: `kube-proxy-${suffix(`proxy${node.name}`)}`,
  app: 'kube-proxy',
  container: 'kube-proxy',
  image,
  ownedByDaemonSet: true,
});

const flannel = (node: SimulatedNode): PodDraft => ({
  name: `kube-flannel-${suffix(`flannel${node.name}`)}`,
  app: 'kube-flannel',
  container: 'kube-flannel',
  image: 'ghcr.io/siderolabs/flannel:v0.27.4',
  labels: { tier: 'node' },
  ownedByDaemonSet: true,
});

/** The cluster's two CoreDNS pods, which run on the first control plane to register. */
function coreDns(): PodDraft[] {
  return [1, 2].map((replica) => ({
    name: `coredns-7d9f8c5b6d-${suffix(`coredns${replica}`)}`,
    app: 'kube-dns',
    container: 'coredns',
    image: 'registry.k8s.io/coredns/coredns:v1.13.1',
    podIp: `10.244.0.${replica + 1}`,
  }));
}

export const mirrorPods = (node: SimulatedNode, now: number): KubeObject[] =>
  STATIC_PODS.map((component) => pod(staticPod(component, node), node, now));

/** Builds the node's pods as they are first registered. */
export function podObjects(
  node: SimulatedNode,
  staticPods: boolean,
  { proxyImage, hasFlannel, hasCoreDns }: AddOns,
  now: number,
): KubeObject[] {
  const others = [
    ...(proxyImage === undefined ? [] : [kubeProxy(node, proxyImage)]),
    ...(hasFlannel ? [flannel(node)] : []),
    ...(hasCoreDns && node.role === 'control-plane' ? coreDns() : []),
  ].map((draft) => pod(draft, node, now));
  return [...(staticPods ? mirrorPods(node, now) : []), ...others];
}
