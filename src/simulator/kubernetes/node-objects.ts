import type { JsonObject, KubeObject } from './kube-object';
import { NODE_LEASE_NAMESPACE } from './components/node-health';
import { timestamp } from './registry';

export interface Taint {
  readonly key: string;
  readonly value?: string;
  readonly effect: string;
}

export interface SimulatedNode {
  readonly name: string;
  readonly addresses: readonly string[];
  readonly role: 'control-plane' | 'worker';
  /** Omits the control-plane taint. */
  readonly allowScheduling?: boolean;
  readonly labels?: Readonly<Record<string, string>>;
  readonly taints?: readonly Taint[];
  /** The kubelet's `registerWithTaints`. */
  readonly registeredTaints?: readonly Taint[];
  /** The Kubernetes and Talos versions have no `v` prefix. */
  readonly kubernetesVersion: string;
  /** Static pod versions by name; the kubelet's by default. */
  readonly podVersions?: Readonly<Record<string, string>>;
  readonly talosVersion: string;
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly diskBytes: number;
}

export const CONTROL_PLANE_ROLE = 'node-role.kubernetes.io/control-plane';
const LEASE_SECONDS = 40;

function condition(type: string, status: string, reason: string, message: string, at: string): JsonObject {
  return { type, status, lastHeartbeatTime: at, lastTransitionTime: at, reason, message };
}

function conditions(at: string): JsonObject[] {
  return [
    condition(
      'MemoryPressure',
      'False',
      'KubeletHasSufficientMemory',
      'kubelet has sufficient memory available',
      at,
    ),
    condition('DiskPressure', 'False', 'KubeletHasNoDiskPressure', 'kubelet has no disk pressure', at),
    condition('PIDPressure', 'False', 'KubeletHasSufficientPID', 'kubelet has sufficient PID available', at),
    condition('Ready', 'True', 'KubeletReady', 'kubelet is posting ready status', at),
  ];
}

function nodeInfo(node: SimulatedNode): JsonObject {
  return {
    architecture: 'amd64',
    operatingSystem: 'linux',
    osImage: `Talos (v${node.talosVersion}) (simulated)`,
    kernelVersion: '6.12.0-talos',
    containerRuntimeVersion: 'containerd://2.1.0',
    kubeletVersion: `v${node.kubernetesVersion}`,
    kubeProxyVersion: '',
    bootID: '',
    machineID: '',
    systemUUID: '',
  };
}

/** Formats bytes in KiB, as a kubelet reports them. */
const kibibytes = (bytes: number): string => `${Math.floor(bytes / 1024)}Ki`;

function nodeStatus(node: SimulatedNode, at: string): JsonObject {
  const capacity = {
    cpu: String(node.cpus),
    memory: kibibytes(node.memoryBytes),
    pods: '110',
    'ephemeral-storage': kibibytes(node.diskBytes),
  };
  const addresses = node.addresses.map((address) => ({ type: 'InternalIP', address }));
  return {
    capacity,
    allocatable: capacity,
    conditions: conditions(at),
    addresses: [...addresses, { type: 'Hostname', address: node.name }],
    daemonEndpoints: { kubeletEndpoint: { Port: 10250 } },
    nodeInfo: nodeInfo(node),
  };
}

export function nodeObject(node: SimulatedNode, now: number): KubeObject {
  const controlPlane = node.role === 'control-plane';
  const roleTaints =
    controlPlane && node.allowScheduling !== true ? [{ key: CONTROL_PLANE_ROLE, effect: 'NoSchedule' }] : [];
  const others = [...(node.taints ?? []), ...(node.registeredTaints ?? [])].filter(
    (taint) => taint.key !== CONTROL_PLANE_ROLE,
  );
  const taints = [...roleTaints, ...others];
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: {
      name: node.name,
      labels: {
        'beta.kubernetes.io/arch': 'amd64',
        'beta.kubernetes.io/os': 'linux',
        'kubernetes.io/arch': 'amd64',
        'kubernetes.io/hostname': node.name,
        'kubernetes.io/os': 'linux',
        ...(controlPlane ? { [CONTROL_PLANE_ROLE]: '' } : {}),
        ...node.labels,
      },
    },
    spec: taints.length === 0 ? {} : { taints },
    status: nodeStatus(node, timestamp(now)),
  };
}

export function leaseObject(node: SimulatedNode, now: number): KubeObject {
  const renewTime = new Date(now).toISOString().replace('Z', '000Z');
  return {
    apiVersion: 'coordination.k8s.io/v1',
    kind: 'Lease',
    metadata: { name: node.name, namespace: NODE_LEASE_NAMESPACE },
    spec: { holderIdentity: node.name, leaseDurationSeconds: LEASE_SECONDS, renewTime },
  };
}
