import type { NodeConfig } from '../../config/node-config';
import { isReady } from '../../kubernetes/components/node-health';
import { fieldAt, listAt, textAt, type KubeObject } from '../../kubernetes/kube-object';
import type { SimulatedNode, Taint } from '../../kubernetes/node-objects';
import type { Machine } from '../machine-environment';
import type { StaticPodSpec } from '../resources/static-pod-specs';
import type { NodeState } from './machine-services';

export function describeNode(
  machine: Machine,
  config: NodeConfig,
  pods: readonly StaticPodSpec[],
): SimulatedNode {
  const { cpus, memoryBytes, diskBytes } = machine.record;
  return {
    name: machine.hostname,
    addresses: ['127.0.0.1'],
    role: config.role === 'controlplane' ? 'control-plane' : 'worker',
    allowScheduling: config.allowScheduling,
    labels: config.nodeLabels,
    taints: Object.entries(config.nodeTaints).map(([key, text]) => taint(key, text)),
    registeredTaints: listAt(config.machine, 'kubelet.extraConfig.registerWithTaints').map((one) => ({
      key: textAt(one, 'key') ?? '',
      value: textAt(one, 'value') ?? '',
      effect: textAt(one, 'effect') ?? '',
    })),
    kubernetesVersion: config.components.kubelet,
    podVersions: Object.fromEntries(pods.map((pod) => [pod.name, pod.config.components[pod.name]])),
    talosVersion: machine.talosVersion,
    cpus,
    memoryBytes,
    diskBytes,
  };
}

export const nodeStateOf = (node: KubeObject): NodeState => ({
  ready: isReady(node),
  unschedulable: fieldAt(node, 'spec.unschedulable') === true,
  labels: node.metadata.labels ?? {},
  annotations: node.metadata.annotations ?? {},
});

/** A taint's text is `value:Effect` or `Effect`. */
function taint(key: string, text: string): Taint {
  const at = text.lastIndexOf(':');
  return at < 0 ? { key, effect: text } : { key, value: text.slice(0, at), effect: text.slice(at + 1) };
}
